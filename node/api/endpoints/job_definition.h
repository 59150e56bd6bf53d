// The specification of a job, as clients read it.
#pragma once

#include "node/api/fields/table.h"

namespace shoal::api {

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
    bool in_memory = false;
    std::string mode{};
    std::string container{};
};

SHOAL_FIELDS(JobMount, ROW(type), ROW(source), ROW(target), ROW(subpath), ROW(fs_type), ROW(device),
             ROW(options), ROW(read_only), ROW(shared), ROW(external), ROW(in_memory), ROW(mode),
             ROW(container));

struct JobDependency {
    std::string job{};
    std::string condition{};
    bool required = false;
};

SHOAL_FIELDS(JobDependency, ROW(job), ROW(condition), ROW(required));

struct JobProbe {
    bool follow_redirects = false;
    std::string type{};
    std::vector<std::string> test{};
    std::uint64_t interval_ms = 0;
};

SHOAL_FIELDS(JobProbe, ROW(follow_redirects), ROW(type), ROW(test), ROW(interval_ms));

struct JobContainer {
    std::string image{};
    std::string name{};
    std::string role{};
};

SHOAL_FIELDS(JobContainer, ROW(image), ROW(name), ROW(role));

struct MountedFile {
    std::string target{};
    std::string container{};
    std::string digest{};
    std::string mode{};
    bool secret = false;
};

SHOAL_FIELDS(MountedFile, ROW(target), ROW(container), ROW(digest), ROW(mode), ROW(secret));

struct JobProcess {
    std::string hostname{};
    std::string network{};
};

SHOAL_FIELDS(JobProcess, ROW(hostname), ROW(network));

struct JobUpdate {
    std::string order{};
    std::string failure_action{};
};

SHOAL_FIELDS(JobUpdate, ROW(order), ROW(failure_action));

struct JobStandby {
    std::uint64_t copies = 0;
    std::vector<std::string> exclude{};
};

SHOAL_FIELDS(JobStandby, ROW(copies), ROW(exclude));

struct JobBackup {
    bool enabled = false;
    std::vector<std::string> exclude{};
};

SHOAL_FIELDS(JobBackup, ROW(enabled), ROW(exclude));

struct JobHooks {
    std::string kind{};
    std::uint64_t revision = 0;
};

SHOAL_FIELDS(JobHooks, ROW(kind), ROW(revision));

struct JobRoute {
    std::string host{};
    std::string path = "/";
    bool exact = false;
    bool prefix = false;
    std::string tls{};
    bool auth_off = false;
    bool allow_off = false;
};

SHOAL_FIELDS(JobRoute, ROW(host), ROW(path), ROW(exact), ROW(prefix), ROW(tls), ROW(auth_off),
             ROW(allow_off));

// The parts of a job's specification that clients read; the agent never writes this struct.
// A job::Spec cannot serve, because its parser rejects hidden values and the fields of newer
// agents.
struct JobDefinition {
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
    std::vector<JobMount> secrets{};
    std::vector<std::string> expose{};
    std::vector<std::string> aliases{};
    double cpus = 0;
    double cpu_reservation = 0;
    std::string restart{};
    std::string on_partition{};
    std::string manual{};
    std::vector<nlohmann::ordered_json> schedule{};
    JobProbe health{};
    JobProcess process{};
    JobUpdate update{};
    JobStandby standby{};
    JobBackup backup{};
    std::vector<JobRoute> routes{};
};

SHOAL_FIELDS(JobDefinition, ROW(labels), ROW(mounts), ROW(after), ROW(constraints), ROW(publish),
             ROW(on_volume_node_loss), ROW(ttl_ms), ROW(probes), ROW(files), ROW(containers),
             ROW(secrets), ROW(expose), ROW(aliases), ROW(cpus), ROW(cpu_reservation), ROW(restart),
             ROW(on_partition), ROW(manual), ROW(schedule), ROW(health), ROW(process), ROW(update),
             ROW(standby), ROW(backup), ROW(routes));

}  // namespace shoal::api
