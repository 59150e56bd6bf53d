// The API described for programs, as OpenAPI 3.0 has it.
#pragma once

#include <nlohmann/json.hpp>

namespace shoal::host {

// Made of the tables in route_table.cpp and node/job/members.h.
[[nodiscard]] nlohmann::json view_openapi();

}  // namespace shoal::host
