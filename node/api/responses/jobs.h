// Jobs, as the API returns them.
#pragma once

#include "node/api/responses/releases.h"
#include "node/api/responses/replicas.h"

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
};

struct RequestedRun {
    std::uint64_t request = 0;
    std::string time{};
};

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

struct JobLine : JobSummary {
    std::uint64_t pending = 0;
    bool sealed = false;
    std::vector<std::string> schedules{};
    std::optional<ReleaseLine> release{};  // missing if the release is current
};

// A version of a job that lost against a concurrent one.
struct Losing {
    std::string author{};
    std::string at{};
    bool deleted = false;
};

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
};

struct Pending {
    std::uint64_t index = 0;
    StatusText sentence{};
    std::string of{};
};

struct Bid {
    std::string node{};
    bool bids = false;
    std::uint64_t price = 0;
    std::vector<std::string> reasons{};
    double age_s = 0;
};

struct Explanation {
    std::string name{};
    std::string coordinator{};
    std::uint64_t wanted = 0;
    std::uint64_t healthy = 0;
    std::vector<Pending> pending{};
    std::vector<Bid> nodes{};
    std::string remark{};
    std::optional<ReleaseLine> release{};
};

struct JobMount {
    std::string type{};
    std::string source{};
    std::string target{};
    std::string subpath{};
    std::string fs_type{};
    std::string device{};
    std::string options{};
    bool read_only = false;
    bool shared = false;
    bool external = false;
};

struct JobDependency {
    std::string job{};
    std::string condition{};
    bool required = false;
};

struct JobProbe {
    bool follow_redirects = false;
};

struct JobContainer {
    std::string image{};
};

struct MountedFile {
    std::string target{};
    std::string container{};
    std::string digest{};
};

// A job with the parts of its specification that clients often read; the agent never writes it.
// A job::Spec cannot serve, because its parser rejects hidden values and the fields of newer
// agents.
struct JobDetails : JobStatus {
    std::map<std::string, std::string> labels{};
    std::vector<JobMount> mounts{};
    std::vector<JobDependency> after{};
    std::vector<std::string> constraints{};
    std::string publish{};
    std::string on_volume_node_loss{};
    std::uint64_t ttl_ms = 0;
    std::vector<JobProbe> probes{};
    std::vector<MountedFile> files{};
    std::vector<JobContainer> containers{};  // those beside the main one
};

}  // namespace shoal::api
