// Signals to a command beside a container's program, and to all that it has begun. runc gives it a
// session of its own.
#pragma once

#include <cstdint>
#include <string>

namespace shoal::host::ctrd {

// To its process group: a command is often a shell whose child would outlive it. Makes sure first
// that `leader` still is a process of this container.
void signal_group(std::uint32_t leader, const std::string& container, int signal);

// Kills what is left of its session, also after its own end.
void kill_session(std::uint32_t leader, const std::string& container);

}  // namespace shoal::host::ctrd
