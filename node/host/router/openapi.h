// The API described for programs, as OpenAPI 3.0 has it.
#pragma once

#include "node/host/router/route_table.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// Generated from the table of routes and from node/job/members.h.
[[nodiscard]] nlohmann::json view_openapi(const RouteTable& table);

}  // namespace shoal::host
