// The status and the events of this node, as the JSON of docs/reference/api.md.
#pragma once

#include "node/api/endpoints/status.h"
#include "node/host/core/node.h"
#include "node/host/router/feature.h"

#include <cstdint>

namespace shoal::host {

[[nodiscard]] api::Status view_status(const Node& node, const Features& features);
[[nodiscard]] api::EventPage view_events(const EventLog& log, std::uint64_t since);

}  // namespace shoal::host
