// Jobs, as the API returns them.
#pragma once

#include "node/api/endpoints/job_definition.h"
#include "node/api/endpoints/releases.h"
#include "node/api/endpoints/replicas.h"

namespace shoal::api {

struct JobRun {
    std::string time{};
    std::string state{};
    StatusText detail{};
    bool twice = false;
    std::string node{};
    std::string started{};
    std::optional<std::uint64_t> first_epoch{};
    std::optional<std::uint64_t> last_epoch{};
    std::uint64_t request = 0;
    std::optional<std::uint64_t> took_ms{};
    std::optional<std::int64_t> exit_code{};
    bool resumed = false;
};

SHOAL_SCHEMA("JobRun", JobRun, ROW(time), ROW(state), ROW(detail), ROW(twice), ROW(node),
             ROW(started).if_set(), ROW(first_epoch), ROW(last_epoch), ROW(request).if_set(),
             ROW(took_ms), ROW(exit_code), ROW(resumed).if_set());

struct RequestedRun {
    std::uint64_t request = 0;
    std::string time{};
};

SHOAL_SCHEMA("RequestedRun", RequestedRun, ROW(request), ROW(time));

// What the list of jobs and the response for one job have in common.
struct JobSummary {
    std::string name{};
    std::string image{};
    std::string mode{};
    std::vector<std::string> ports{};
    nlohmann::ordered_json hooks{};
    std::string hook_data{};  // of a completed pre_start job: "uncopied", "outdated" or empty
    std::string state{};
    std::uint64_t replicas = 0;
    std::uint64_t healthy = 0;
    std::uint64_t generation = 0;
    bool conflict = false;
    std::string expires{};
    bool expired = false;
    std::string trigger{};  // empty unless the job has runs
    bool suspended = false;
    std::string next_run{};
    std::optional<JobRun> last_run{};
    std::optional<RequestedRun> requested_run{};
};

SHOAL_SCHEMA("JobSummary", JobSummary, ROW(name).names(Owner::Job), ROW(image), ROW(mode),
             ROW(ports), ROW(hooks).optional(), ROW(hook_data).if_set(), ROW(state).optional(),
             ROW(replicas), ROW(healthy), ROW(generation), ROW(conflict), ROW(expires).if_set(),
             ROW(expired).when(!value.expires.empty()), ROW(trigger).if_set(),
             ROW(suspended).when(!value.trigger.empty()), ROW(next_run).if_set(), ROW(last_run),
             ROW(requested_run));

// The properties that decide the order in which jobs get free room.
struct JobRank {
    std::int64_t effective_priority = 0;
    std::string work_class{};  // empty if the agent is older
};

SHOAL_FIELDS(JobRank, ROW(effective_priority).optional(), ROW(work_class).optional());

// The pending replicas that will have room when batch tasks have ended.
struct Queued {
    std::uint64_t replicas = 0;
    std::string since{};
};

SHOAL_SCHEMA("Queued", Queued, ROW(replicas), ROW(since));

struct JobLine : JobSummary {
    JobRank rank{};
    std::uint64_t pending = 0;
    std::optional<Queued> queued{};
    bool sealed = false;
    std::vector<std::string> schedules{};
    std::optional<ReleaseLine> release{};  // missing if the release is current
};

SHOAL_SCHEMA("JobLine", JobLine, BASE(JobSummary), FLAT(rank), ROW(pending), ROW(queued),
             ROW(sealed).if_set(), ROW(schedules).if_set(), ROW(release));

inline constexpr Endpoint<std::vector<JobLine>> kListJobs{"GET", "/v1/jobs", Permission::ViewState,
                                                          "lists the jobs"};

// A version of a job that lost against a concurrent one.
struct Losing {
    std::string author{};
    std::string at{};
    bool deleted = false;
};

SHOAL_SCHEMA("Losing", Losing, ROW(author), ROW(at), ROW(deleted));

// Access that a job of an earlier release keeps until it is submitted again.
struct OpenAccess {
    std::string kind{};   // "metadata", "docker-logs", "auth", "allow" or "http"
    std::string route{};  // for the last three
    std::string text{};
    std::string keep{};  // how to keep it
};

SHOAL_SCHEMA("OpenAccess", OpenAccess, ROW(kind), ROW(route).if_set(), ROW(text), ROW(keep));

// What the response for one job adds to its specification.
struct JobStatus : JobSummary {
    std::vector<Losing> losing{};
    std::optional<Release> release{};  // missing if the agent is older
    std::optional<Before> before{};
    std::vector<Slot> slots{};
    std::vector<JobRun> runs{};
    bool timezone_outdated = false;
    std::vector<std::string> platforms{};
    bool platforms_outdated = false;
    std::vector<OpenAccess> open_access{};
};

SHOAL_SCHEMA("JobStatus", JobStatus, BASE(JobSummary), ROW(losing), ROW(release).optional(false),
             ROW(before), ROW(slots), ROW(runs).when(!value.trigger.empty()),
             ROW(timezone_outdated), ROW(platforms), ROW(platforms_outdated),
             ROW(open_access).if_set());

struct Pending {
    std::uint64_t index = 0;
    StatusText sentence{};
    std::string of{};
};

SHOAL_SCHEMA("Pending", Pending, ROW(index), ROW(sentence), ROW(of).if_set());

struct Bid {
    std::string node{};
    bool bids = false;
    std::uint64_t price = 0;
    std::vector<std::string> reasons{};
    std::vector<std::string> causes{};  // the code of each reason
    double age_s = 0;
};

SHOAL_SCHEMA("Bid", Bid, ROW(node), ROW(bids), ROW(price), ROW(reasons), ROW(causes).optional(),
             ROW(age_s));

struct Explanation {
    std::string name{};
    std::string coordinator{};
    std::uint64_t wanted = 0;
    std::uint64_t healthy = 0;
    std::vector<Pending> pending{};
    std::vector<Bid> nodes{};
    std::string remark{};
    std::optional<ReleaseLine> release{};
    JobRank rank{};
    std::optional<double> queued_s{};  // only at the coordinator
};

SHOAL_SCHEMA("Explanation", Explanation, ROW(name).names(Owner::Job), ROW(coordinator), ROW(wanted),
             ROW(healthy), ROW(pending), ROW(nodes), ROW(remark).if_set(), ROW(release), FLAT(rank),
             ROW(queued_s));

inline constexpr Endpoint<Explanation> kExplainJob{"GET", "/v1/jobs/{name}/explain",
                                                   Permission::ViewState,
                                                   "explains why replicas of a job are not placed"};

struct JobDetails : JobStatus, JobDefinition {};

SHOAL_FIELDS(JobDetails, BASE(JobDefinition).refers_to("Job"), BASE(JobStatus));

inline constexpr Endpoint<JobDetails> kShowJob{"GET", "/v1/jobs/{name}", Permission::ViewState,
                                               "returns a job and its replicas"};

struct ZoneTime {
    std::string name{};
    std::string now{};
};

SHOAL_FIELDS(ZoneTime, ROW(name), ROW(now));

inline constexpr Endpoint<ZoneTime> kShowTimeZone{
    "GET", "/v1/timezones/{name}", Permission::ViewState,
    "returns the time in a time zone, if this node knows the zone"};

}  // namespace shoal::api
