// The state and the history of releases, as the API returns them.
#pragma once

#include "node/api/responses/codec.h"

namespace shoal::api {

struct ReleaseLine {
    std::string state{};  // empty if the agent is too old to report it
    std::uint64_t generation = 0;
    StatusText summary{};
};

struct JobRelease : ReleaseLine {
    std::string job{};
};

// How far the current version of a job is rolled out.
struct ReleaseStatus {
    std::uint64_t wanted = 0;   // replicas that the job should have
    std::uint64_t updated = 0;  // replicas of the current version that are placed on a node
    std::uint64_t healthy = 0;  // those of them that are healthy or complete
    bool steady = false;        // the release is finished, and no outdated replica is left
    friend bool operator==(const ReleaseStatus&, const ReleaseStatus&) = default;
};

struct ReleaseFailure {
    StatusText reason{};
    std::uint64_t index = 0;
    std::string node{};
    std::uint64_t epoch = 0;
    std::string hook{};
};

struct Canaries {
    std::uint64_t wanted = 0;
    std::uint64_t ready = 0;
    std::uint64_t weight = 0;
};

struct Release : ReleaseLine, ReleaseStatus {
    std::uint64_t number = 0;
    bool awaits_verdict = false;
    std::uint64_t wait_ms = 0;
    std::optional<ReleaseFailure> failure{};
    std::optional<Canaries> canary{};
    bool retires = false;   // the release of its project removes or stops the job
    bool deferred = false;  // that release will replace this version when it succeeds
    std::vector<std::string> removed_guards{};
};

struct RolloutJob {
    std::string name{};
    std::string action{};
    std::string state{};
    std::uint64_t wanted = 0;
    std::uint64_t ready = 0;
};

// The progress of a project's release.
struct Rollout {
    std::string id{};
    std::uint64_t number = 0;
    std::string state{};
    bool rollback = false;
    std::uint64_t deadline_ms = 0;
    bool decisive = false;  // the outcome will still change what runs
    std::vector<RolloutJob> jobs{};
    std::string job{};  // the one that has failed
    std::optional<ReleaseFailure> failure{};
    std::vector<std::string> removed_guards{};  // of the routes, by undoing its jobs
};

// The version to which a failed release returns.
struct Before {
    std::uint64_t generation = 0;
    std::uint64_t release = 0;
    std::string image{};
};

struct ReleasedJob {
    std::string name{};
    std::string state{};
    bool created = false;
    std::vector<std::string> changed{};
};

struct PastRelease {
    std::string release{};
    std::uint64_t number = 0;
    std::string at{};
    std::string user{};
    std::string node{};
    std::string message{};
    std::string state{};
    std::vector<ReleasedJob> jobs{};
    bool has_rollout = false;  // GET /v1/rollouts/PROJECT finds one, of any release
};

struct ChangedField {
    std::string field{};
    bool replaces_containers = false;
    std::string text{};
};

struct JobChange {
    std::string name{};
    std::string action{};
    std::vector<ChangedField> changes{};
};

struct ReleaseDiff {
    std::string from{};
    std::string to{};
    std::vector<JobChange> jobs{};
};

struct RollbackStep : JobChange {
    std::string reason{};
};

struct RollbackPlan {
    std::string from{};
    std::string from_id{};
    std::string to{};
    std::vector<RollbackStep> jobs{};
    std::vector<std::string> removed{};
    std::vector<std::string> secrets{};  // the stored ones that get their earlier value
};

}  // namespace shoal::api
