// What a user has to know about a service that mounts the Docker socket, which only reads.
#pragma once

#include "node/job/spec.h"

#include <string>

namespace shoal::compose {

// Returns an empty string if the container has no Docker socket, or is expected only to read.
[[nodiscard]] std::string docker_socket_remark(const job::Template& container);

}  // namespace shoal::compose
