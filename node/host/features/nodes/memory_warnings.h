// Reports the jobs whose memory settings have no effect on their node.
#pragma once

#include "node/api/warning.h"
#include "placement/model/view.h"

namespace shoal::host {

// There is one warning for each node and project, so that a team sees only its own jobs.
[[nodiscard]] api::Warnings memory_controller_warnings(const placement::View& view);

}  // namespace shoal::host
