// The mounts of a container that has a Docker socket.
#pragma once

#include "node/base/id.h"
#include "node/platform/sys/disks.h"
#include "placement/model/container.h"

#include <cstdint>
#include <string>

namespace shoal::host::ctrd {

struct RunningContainer {
    NodeId node{};
    placement::ContainerId id{};
    std::uint32_t pid = 0;
};

// After a restart of the agent, a bind mount still refers to the old socket. This mounts the
// replica's new socket in its place, if it has one. Returns at once, and logs a failure.
void repair_docker_socket(Disks& disks, const std::string& run_directory,
                          const RunningContainer& container);

// Programs such as docker-gen find the ID of their own container in the source of /etc/hosts.
// Returns a hard link whose path has that ID, or `hosts_file` itself if none can be made.
[[nodiscard]] std::string hosts_file_with_id(const std::string& hosts_file,
                                             const placement::ContainerId& id);

}  // namespace shoal::host::ctrd
