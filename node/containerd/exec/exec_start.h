// Starts a command in a container, for somebody who is connected.
#pragma once

#include "node/containerd/common/site.h"
#include "node/runtime/exec.h"

#include <memory>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

[[nodiscard]] Awaitable<Result<ExecBegun>> start_command(std::shared_ptr<Site> site, ExecWish wish);

// Returns the OCI process spec of a hook in that container.
[[nodiscard]] Awaitable<Result<std::string>> process_of_hook(Site& site, ContainerRecord record,
                                                             job::ExecHook hook);

// Commands whose callers talked to an agent that was killed: their pipes are still there.
[[nodiscard]] std::vector<ExecId> orphaned_commands(const Settings& settings);

// Ends them as if their callers had gone.
void end_commands(const std::shared_ptr<Site>& site, const std::vector<ExecId>& commands);

}  // namespace shoal::host::ctrd
