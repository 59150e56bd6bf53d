// Reloads a running container: writes its files in place, runs the check, and sends the signal.
#pragma once

#include "node/containerd/common/site.h"
#include "placement/model/types.h"

#include <memory>

namespace shoal::host::ctrd {

[[nodiscard]] Awaitable<placement::CheckReport> run_reload(std::shared_ptr<Site> site,
                                                           placement::ReloadContainer request);

}  // namespace shoal::host::ctrd
