// The mount of a read-only Docker API, and the labels that choose what it shows.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <string>
#include <string_view>
#include <vector>

namespace shoal::job {

inline constexpr const char* kDockerSocketLabel = "shoal.docker-socket";
// It is a label of its own, because 0.5.0 refuses new words in the other.
inline constexpr const char* kDockerLogsLabel = "shoal.docker-logs";

struct DockerSocketOptions {
    bool own_node_only = false;
    bool shows_logs = true;
    bool shows_environment = false;  // also commands, and the output of health checks
    bool shows_all_logs = false;     // also those of other projects
    friend bool operator==(const DockerSocketOptions&, const DockerSocketOptions&) = default;
};

[[nodiscard]] inline bool is_docker_socket(const Mount& mount) {
    return mount.kind == MountKind::DockerSocket;
}

// Whether Docker listens at this path of a host by default.
[[nodiscard]] bool is_docker_socket_path(std::string_view path);

// The projects that the socket shows. Empty: the jobs of all projects, and those without one.
[[nodiscard]] std::vector<std::string> visible_projects(const Mount& mount);

// Returns what is wrong with the mount of a Docker socket, or nothing.
[[nodiscard]] std::string docker_socket_fault(const Mount& mount);

// Reads the labels of a job. Malformed: one has an unknown word, or contradicts itself.
[[nodiscard]] Result<DockerSocketOptions> docker_socket_options(const Spec& spec);

}  // namespace shoal::job
