// The state and the history of releases, as the API returns them.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct ReleaseLine {
    std::string state{};  // empty if the agent is too old to report it
    std::uint64_t generation = 0;
    StatusText summary{};
};

SHOAL_SCHEMA("ReleaseLine", ReleaseLine, ROW(state), ROW(generation), ROW(summary));

struct JobRelease : ReleaseLine {
    std::string job{};
};

SHOAL_SCHEMA("JobRelease", JobRelease, BASE(ReleaseLine), ROW(job).names(Owner::Job));

// How far the current version of a job is rolled out.
struct ReleaseStatus {
    std::uint64_t wanted = 0;   // replicas that the job should have
    std::uint64_t updated = 0;  // replicas of the current version that are placed on a node
    std::uint64_t healthy = 0;  // those of them that are healthy or complete
    bool steady = false;        // the release is finished, and no outdated replica is left
    friend bool operator==(const ReleaseStatus&, const ReleaseStatus&) = default;
};

SHOAL_SCHEMA("ReleaseStatus", ReleaseStatus, ROW(wanted), ROW(updated), ROW(healthy), ROW(steady));

struct ReleaseFailure {
    StatusText reason{};
    std::uint64_t index = 0;
    std::string node{};
    std::uint64_t epoch = 0;
    std::string hook{};
};

SHOAL_SCHEMA("ReleaseFailure", ReleaseFailure, ROW(reason), ROW(index), ROW(node), ROW(epoch),
             ROW(hook).if_set());

struct Canaries {
    std::uint64_t wanted = 0;
    std::uint64_t ready = 0;
    std::uint64_t weight = 0;
};

SHOAL_SCHEMA("Canaries", Canaries, ROW(wanted), ROW(ready), ROW(weight));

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

SHOAL_SCHEMA("Release", Release, BASE(ReleaseLine), BASE(ReleaseStatus), ROW(number),
             ROW(awaits_verdict), ROW(wait_ms), ROW(failure), ROW(canary), ROW(retires).if_set(),
             ROW(deferred).if_set(), ROW(removed_guards).if_set());

struct RolloutJob {
    std::string name{};
    std::string action{};
    std::string state{};
    std::uint64_t wanted = 0;
    std::uint64_t ready = 0;
};

SHOAL_SCHEMA("RolloutJob", RolloutJob, ROW(name), ROW(action), ROW(state), ROW(wanted), ROW(ready));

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
    bool by_default = false;                    // of `rollback`
    std::vector<std::string> paused{};          // the jobs that such a rollback has not taken back
};

SHOAL_SCHEMA("Rollout", Rollout, ROW(id), ROW(number), ROW(state), ROW(rollback), ROW(deadline_ms),
             ROW(decisive), ROW(jobs), ROW(job).names(Owner::Job).if_set(), ROW(failure),
             ROW(removed_guards).if_set(), ROW(by_default).if_set(),
             ROW(paused).names(Owner::Job).if_set());

struct RolloutQuery {
    std::string id{};  // by default, the newest release of the project
};

SHOAL_FIELDS(RolloutQuery, ROW(id));

inline constexpr Endpoint<Rollout, None, RolloutQuery> kShowRollout{
    "GET", "/v1/rollouts/{name}", Permission::ViewProject,
    "returns the progress of a project's release"};

// The version to which a failed release returns.
struct Before {
    std::uint64_t generation = 0;
    std::uint64_t release = 0;
    std::string image{};
};

SHOAL_SCHEMA("Before", Before, ROW(generation), ROW(release), ROW(image));

struct ReleasedJob {
    std::string name{};
    std::string state{};
    bool created = false;
    std::vector<std::string> changed{};
};

SHOAL_SCHEMA("ReleasedJob", ReleasedJob, ROW(name), ROW(state), ROW(created), ROW(changed));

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

SHOAL_SCHEMA("PastRelease", PastRelease, ROW(release), ROW(number), ROW(at), ROW(user), ROW(node),
             ROW(message), ROW(state), ROW(jobs), ROW(has_rollout).optional());

inline constexpr Endpoint<std::vector<PastRelease>> kListReleases{
    "GET", "/v1/releases/{name}", Permission::ViewProject,
    "lists the releases of a job or a project"};

struct ChangedField {
    std::string field{};
    bool replaces_containers = false;
    std::string text{};
};

SHOAL_SCHEMA("FieldChange", ChangedField, ROW(field), ROW(replaces_containers), ROW(text));

struct JobChange {
    std::string name{};
    std::string action{};
    std::vector<ChangedField> changes{};
};

SHOAL_SCHEMA("JobChange", JobChange, ROW(name), ROW(action), ROW(changes));

struct ReleaseDiff {
    std::string from{};
    std::string to{};
    std::vector<JobChange> jobs{};
};

SHOAL_SCHEMA("ReleaseDiff", ReleaseDiff, ROW(from), ROW(to), ROW(jobs));

struct DiffQuery {
    std::optional<std::string> from{};
    std::optional<std::string> to{};
    bool show_values = false;
};

SHOAL_FIELDS(DiffQuery, ROW(from), ROW(to), ROW(show_values));

inline constexpr Endpoint<ReleaseDiff, None, DiffQuery> kDiffReleases{
    "GET", "/v1/diffs/{name}", Permission::ManageProject, "compares two releases"};

struct RollbackStep : JobChange {
    std::string reason{};
};

SHOAL_SCHEMA("RollbackStep", RollbackStep, BASE(JobChange), ROW(reason));

struct RollbackPlan {
    std::string from{};
    std::string from_id{};
    std::string to{};
    std::vector<RollbackStep> jobs{};
    std::vector<std::string> removed{};
    std::vector<std::string> secrets{};  // the stored ones that get their earlier value
};

SHOAL_SCHEMA("RollbackPlan", RollbackPlan, ROW(from), ROW(from_id), ROW(to), ROW(jobs),
             ROW(removed), ROW(secrets).if_set());

struct RollbackQuery {
    std::optional<std::string> to{};
    bool show_values = false;
    bool secrets = false;
};

SHOAL_FIELDS(RollbackQuery, ROW(to), ROW(show_values), ROW(secrets));

inline constexpr Endpoint<RollbackPlan, None, RollbackQuery> kShowRollback{
    "GET", "/v1/rollbacks/{name}", Permission::ManageProject, "returns the plan of a rollback"};

}  // namespace shoal::api
