// The endpoints that change one job.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/api/replicas.h"

namespace shoal::api {

struct JobWrite {
    Written written{};
    std::string name{};
    std::optional<std::vector<std::string>> unkept{};  // the image's volumes that have no mount
    std::optional<std::vector<std::string>> volumes{};
    std::optional<std::uint64_t> release{};  // missing if the write has made no release
};

SHOAL_SCHEMA("ReleaseWrite", JobWrite, FLAT(written), ROW(name), ROW(unkept), ROW(volumes),
             ROW(release));

// Unlike a job that a release only restarts or removes, a submitted job always has `unkept`.
struct SubmittedJob : JobWrite {};

SHOAL_FIELDS(SubmittedJob, FLAT(written), ROW(name), ROW(unkept).optional(false), ROW(volumes),
             ROW(release));

struct PutJobQuery {
    CreateQuery create{};
    std::string release{};
    std::string user{};
    std::string message{};
};

SHOAL_FIELDS(PutJobQuery, FLAT(create), ROW(release), ROW(user), ROW(message));

inline constexpr Endpoint<SubmittedJob, JobBody, PutJobQuery> kPutJob{
    "PUT", "/v1/jobs/{name}", Permission::ManageJob, "creates or updates a job"};

inline constexpr Endpoint<WrittenName, None, WriteQuery> kRemoveJob{
    "DELETE", "/v1/jobs/{name}", Permission::ManageJob, "removes a job"};

struct JobScale {
    std::optional<std::uint32_t> replicas{};
    bool separate_volumes = false;
};

SHOAL_FIELDS(JobScale, ROW(replicas).optional(false).at_most(kReplicasMax),
             ROW(separate_volumes).if_set());

inline constexpr Endpoint<WrittenName, JobScale, CreateQuery> kScaleJob{
    "POST", "/v1/jobs/{name}/scale", Permission::ManageJob, "sets the number of replicas of a job"};

using JobAction = Endpoint<WrittenName, Empty, WriteQuery>;

inline constexpr JobAction kStopJob{"POST", "/v1/jobs/{name}/stop", Permission::ManageJob,
                                    "stops a job's replicas and remembers their number"};

inline constexpr JobAction kStartJob{"POST", "/v1/jobs/{name}/start", Permission::ManageJob,
                                     "starts the replicas of a stopped job"};

inline constexpr JobAction kRestartJob{"POST", "/v1/jobs/{name}/restart", Permission::ManageJob,
                                       "replaces a job's replicas with a rolling update"};

inline constexpr JobAction kPauseJob{"POST", "/v1/jobs/{name}/pause", Permission::ManageJob,
                                     "pauses the release that is under way"};

inline constexpr JobAction kResumeJob{"POST", "/v1/jobs/{name}/resume", Permission::ManageJob,
                                      "resumes a paused release, or tries a failed one again"};

inline constexpr JobAction kPromoteJob{
    "POST", "/v1/jobs/{name}/promote", Permission::ManageJob,
    "promotes the canaries of a job, so that its release continues"};

// The query of a write that makes a release. requested_release() in the agent validates it.
struct ReleaseQuery {
    WriteQuery write{};
    std::string release{};
    std::string user{};
    std::string message{};
};

SHOAL_FIELDS(ReleaseQuery, FLAT(write), ROW(release), ROW(user), ROW(message));

inline constexpr Endpoint<WrittenName, Empty, ReleaseQuery> kRefreshJob{
    "POST", "/v1/jobs/{name}/refresh", Permission::ManageJob,
    "restarts a job with the images that the cluster now knows for its tags"};

struct NewRun {
    std::optional<std::string> at{};
    bool no_deps = false;
    bool resume = false;
    bool repeat_unrecorded = false;  // A resumed run also starts steps without a record.
};

SHOAL_FIELDS(NewRun, ROW(at), ROW(no_deps).if_set(), ROW(resume).if_set(),
             ROW(repeat_unrecorded).if_set());

inline constexpr Endpoint<WrittenName, NewRun, WriteQuery> kRunJob{
    "POST", "/v1/jobs/{name}/run", Permission::ManageJob,
    "requests a run of a scheduled or manual job"};

struct JobRenewal {
    std::optional<std::uint32_t> ttl_ms{};
};

SHOAL_FIELDS(JobRenewal, ROW(ttl_ms));

inline constexpr Endpoint<WrittenName, JobRenewal, WriteQuery> kRenewJob{
    "POST", "/v1/jobs/{name}/renew", Permission::ManageJob, "restarts the time to live of a job"};

inline constexpr std::uint32_t kJobWeightMax = 10'000;

// A key is the number of a slot, or "job". A missing weight removes the override.
using SlotWeights = std::map<std::string, std::optional<std::uint32_t>>;

struct JobWeights {
    std::optional<SlotWeights> weights{};
    bool move_sticky = false;
};

SHOAL_FIELDS(JobWeights, ROW(weights).optional(false).at_most(kJobWeightMax),
             ROW(move_sticky).if_set());

inline constexpr Endpoint<WrittenName, JobWeights, WriteQuery> kWeighJob{
    "POST", "/v1/jobs/{name}/weights", Permission::ManageJob,
    "overrides the weight of a job, or of its slots, at the gateway"};

}  // namespace shoal::api
