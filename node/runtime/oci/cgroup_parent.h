// Below which cgroup the cgroups of containers are, and whether they can limit memory.
//
// systemd owns the root of cgroup v2 and all that it made itself, except below a unit it is told to
// hand over (Delegate=yes). The package brings such a unit beside the agent's; there containers
// count for the limits that system.slice and that unit have. Everywhere else they are below a
// cgroup of their own at the root.
#pragma once

#include <string>

namespace shoal::host::oci {

inline constexpr const char* kCgroupAtRoot = "/shoal";
inline constexpr const char* kCgroupOfUnit = "/system.slice/shoal-containers.service";

// For containers that this agent makes, looked up where the kernel says of a process and of all
// what there is.
[[nodiscard]] std::string find_cgroup_parent(const std::string& own = "/proc/self/cgroup",
                                             const std::string& cgroups = "/sys/fs/cgroup");

// Whether the host has cgroups, but none for memory. A process that sees no cgroups at all cannot
// tell, and must not drop any limit.
[[nodiscard]] bool lacks_memory_controller(const std::string& cgroups = "/sys/fs/cgroup");

}  // namespace shoal::host::oci
