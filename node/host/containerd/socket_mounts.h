// Repairs the Docker socket of a container after a restart of the agent. A bind mount keeps
// referring to the old socket, on which nobody listens any more.
#pragma once

#include "node/base/id.h"
#include "node/host/sys/disks.h"
#include "placement/container.h"

#include <cstdint>
#include <string>

namespace shoal::host::ctrd {

struct RunningContainer {
    NodeId node{};
    placement::ContainerId id{};
    std::uint32_t pid = 0;
};

// Mounts the replica's new socket wherever the container has the old one. Does nothing if the
// replica has no socket. Returns at once, and logs a failure.
void repair_docker_socket(Disks& disks, const std::string& run_directory,
                          const RunningContainer& container);

}  // namespace shoal::host::ctrd
