// Carries what a client sends to the standard input of a container with `attach_stdin`.
//
// The container's init waits at a named pipe (helpers/init.cpp). The agent keeps nothing else, so a
// client can also connect after a restart of the agent.
#pragma once

#include "node/containerd/common/site.h"

namespace shoal::host::ctrd {

// Opens the pipe, which starts the program. Conflict: the container does not wait for its input
// yet, or has had a client already.
[[nodiscard]] Result<ExecBegun> open_input_session(const Site& site,
                                                   const placement::ContainerId& id);

}  // namespace shoal::host::ctrd
