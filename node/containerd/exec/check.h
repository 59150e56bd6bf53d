// One check or hook of one container: a process beside its program, for a limited time.
#pragma once

#include "node/containerd/common/site.h"
#include "placement/model/types.h"

#include <memory>

namespace shoal::host::ctrd {

// Unknown if containerd or the container was away: that says nothing of the program.
[[nodiscard]] Awaitable<placement::CheckReport> run_check(std::shared_ptr<Site> site,
                                                          placement::CheckContainer request);

// Runs a post_start or pre_stop hook. The report has neither an ID nor a number. Hooks do not count
// towards the limit of concurrent checks, because they may run for a long time.
[[nodiscard]] Awaitable<placement::CheckReport> run_hook(Site& site, ContainerRecord record,
                                                         job::ExecHook hook);

}  // namespace shoal::host::ctrd
