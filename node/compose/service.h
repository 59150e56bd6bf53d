// One service of a file, and the job it becomes.
#pragma once

#include "node/compose/fields/build.h"
#include "node/compose/loader/findings.h"
#include "node/compose/order.h"
#include "node/compose/yaml/interpolate.h"
#include "node/compose/yaml/reading.h"
#include "node/job/spec.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

struct PreStartHook {
    job::ExecHook process{};  // its timeout is 0 if it has none
    std::vector<std::string> entrypoint{};
    std::string image{};  // empty: that of the service
    bool privileged = false;
    bool per_replica = false;  // it is an init container instead of a job
};

// When a workload of a Helm chart runs, relative to the chart's other workloads.
struct HelmHook {
    enum class Phase : std::uint8_t { Never, Before, After };

    Phase install = Phase::Never;
    Phase upgrade = Phase::Never;
    std::int32_t weight = 0;
};

// How a companion runs in its pod. See job::PodContainer.
struct CompanionSettings {
    job::CompanionRestart restart = job::CompanionRestart::AsJob;
    bool is_restart_implied = false;   // nothing in the file asks for this policy
    std::vector<std::string> after{};  // services
    bool must_complete = false;
};

struct Service {
    std::string name{};
    Mark mark{};
    std::vector<std::string> profiles{};
    // What the file says of it. What comes of its project (its name, labels, siblings) is added by
    // spec_of (node/compose/render.h).
    job::Spec job{};
    std::string pull_policy = "missing";  // or "always", "never", "build"
    std::optional<Build> build{};
    bool says_replicas = false;  // so that `scale` is taken back
    bool says_priority = false;  // so that the priority of the project does not apply
    // What is spoken at a port ("http", "https", ...), by the port as the API writes it.
    std::map<std::string, std::string> app_protocols{};
    std::vector<Dependency> after{};
    std::map<std::string, std::string> deploy_labels{};  // they override the labels of `job`
    // Indices of the job's constraints whose value may be the ID of a node instead of its name.
    std::vector<std::size_t> constraints_by_id{};
    // Places that ask for more than a container may have on a node that allows no privileges.
    std::vector<Problem> privileges{};
    // Volumes whose names had a template of the replica or its node: replicas never share these.
    std::set<std::string> replica_volumes{};
    // These, the anonymous volumes, and those with `shared: false`.
    std::set<std::string> separate_volumes{};
    std::vector<Finding> findings{};  // by what a key says
    std::vector<job::Mount>
        travelling{};  // mounts of files and directories that are copied into the job
    std::map<std::string, std::string> route_secrets{};  // the contents, by their stored names
    std::vector<PreStartHook> pre_start{};
    CompanionSettings companion{};
    std::string companion_of{};  // the service that `network_mode: service:NAME` names
    std::string verify{};        // the service that `x-shoal.verify` names
    bool only_verifies = false;  // it runs only as the verify job of other services
    bool is_job = false;         // it is an entry of the top-level `jobs`
    std::string kind{};          // of a workload in Kubernetes manifests
    std::optional<HelmHook> helm_hook{};
    // The values that it uses from Secrets which Helm manages, by the names of the Secrets.
    std::map<std::string, std::vector<Blob>> helm_secrets{};
};

// "services.web", "jobs.report" or "Deployment/web"
[[nodiscard]] inline std::string path_in_file(const Service& service) {
    if (!service.kind.empty()) return service.kind + "/" + service.name;
    return (service.is_job ? "jobs." : "services.") + service.name;
}

struct Surroundings {
    const Variables& variables;  // of `.env` and of where the command runs
    const FileReader& read;
    const StatusReader& status;
    const FolderReader& list;
    std::string directory{};  // that the file is in, absolute
    std::string project{};
    const Value& root;                     // the whole file
    const std::set<std::string>& written;  // of the host, by any service
    const std::vector<Path>& ignored;      // see left_out_on_request()
};

// `remarks`: what is honoured in a way worth a word.
Service read_service(const Member& member, const Surroundings& around, Problems& problems,
                     std::vector<Problem>& remarks);

}  // namespace shoal::compose
