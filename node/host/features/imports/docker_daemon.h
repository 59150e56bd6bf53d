// Finds the Docker daemon of this machine without starting it.
#pragma once

#include "node/base/result.h"

#include <string>

namespace shoal::host {

inline constexpr const char* kSystemDockerConfig = "/etc/docker/daemon.json";

struct DockerDaemon {
    std::string socket = "/var/run/docker.sock";  // empty if the daemon listens only on TCP
    std::string pid_file = "/var/run/docker.pid";
    std::string data_root = "/var/lib/docker";
};

// Returns the path of the daemon.json to read, or an empty string if Docker is not to be checked.
// `variable` is the value of SHOAL_DOCKER_CONFIG, and may be null.
[[nodiscard]] std::string docker_config_path(const char* variable, bool runs_containers);

[[nodiscard]] Result<DockerDaemon> parse_docker_config(const std::string& text);

// Only the system's file may be missing, in which case Docker uses its defaults.
[[nodiscard]] Result<DockerDaemon> read_docker_config(const std::string& path);

// Consults the PID file. A connection to the socket would make systemd start a stopped daemon, and
// with it the containers.
[[nodiscard]] bool is_dockerd_running(const DockerDaemon& daemon);

}  // namespace shoal::host
