// Containers that still run or stop although their job was deleted, or wants fewer.
#pragma once

#include "node/host/view/cluster_view.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// As docs/reference/api.md has it of `GET /v1/slots?ending=1`.
[[nodiscard]] nlohmann::json view_ending(const ClusterView& cluster);

}  // namespace shoal::host
