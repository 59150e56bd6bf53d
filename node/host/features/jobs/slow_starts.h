// Replicas that write data are not restarted before their health check has passed, so `status` has
// to report those that never get there.
#pragma once

#include "node/api/warning.h"
#include "node/base/time.h"
#include "placement/model/view.h"

namespace shoal::host {

// Returns at most one warning for each job.
[[nodiscard]] api::Warnings slow_start_warnings(const placement::View& view, WallTime now);

}  // namespace shoal::host
