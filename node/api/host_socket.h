// Recognises the mount of a real Docker's socket, as opposed to shoal's read-only one.
#pragma once

#include "node/job/docker_socket.h"

#include <algorithm>
#include <filesystem>
#include <string>

namespace shoal::api {

// `source` is that of a bind mount, or of the volume that `run` or `up` has made of the host's
// path. Such a volume has a name like "shop.-var-run-docker.sock" (cli/data/host_folders.h).
[[nodiscard]] inline bool names_host_docker_socket(std::string source) {
    if (const auto path = source.find(".-"); path != std::string::npos) {
        source.erase(0, path + 1);
        std::ranges::replace(source, '-', '/');
    }
    return job::is_docker_socket_path(std::filesystem::path{source}.lexically_normal().string());
}

}  // namespace shoal::api
