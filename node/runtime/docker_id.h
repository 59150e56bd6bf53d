// The ID by which clients of the Docker API know a container.
#pragma once

#include "node/runtime/oci/image.h"
#include "placement/model/container.h"

#include <string>

namespace shoal::host {

// Returns 64 hexadecimal digits, which are the same on every node.
[[nodiscard]] inline std::string docker_id(const placement::ContainerId& id) {
    const auto digest = oci::sha256(id.slot.job + " " + std::to_string(id.slot.index) + " " +
                                    std::to_string(id.epoch) + " " + id.name);
    return digest.substr(digest.find(':') + 1);
}

}  // namespace shoal::host
