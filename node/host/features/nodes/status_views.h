// The version, the status and the events of this node, as the JSON of docs/reference/api.md.
#pragma once

#include "node/api/responses/nodes.h"
#include "node/host/core/node.h"
#include "node/host/router/feature.h"

#include <cstdint>

namespace shoal::host {

[[nodiscard]] nlohmann::json view_version();
[[nodiscard]] api::Status view_status(const Node& node, const Features& features);
[[nodiscard]] nlohmann::json view_events(const EventLog& log, std::uint64_t since);

}  // namespace shoal::host
