// Where the agent listens for the Docker socket of a replica.
#pragma once

#include "node/base/hash.h"
#include "node/base/id.h"
#include "placement/model/container.h"

#include <string>

namespace shoal::host {

// `run_directory` is that of the agent's own socket. All containers of a pod get the same path. It
// is a hash, because the path of a socket is limited to 107 bytes.
[[nodiscard]] inline std::string docker_socket_path(const std::string& run_directory,
                                                    const NodeId& node,
                                                    const placement::ContainerId& id) {
    const auto replica = to_hex(node) + to_string(id.slot) + "." + std::to_string(id.epoch);
    return run_directory + "/docker.d/" + std::to_string(siphash({}, to_bytes(replica)));
}

}  // namespace shoal::host
