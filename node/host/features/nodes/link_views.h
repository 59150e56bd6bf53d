// How this node hears the others, as the JSON of docs/reference/api.md.
#pragma once

#include "membership/roster_view.h"
#include "node/host/core/sight.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// A member's standing, since when it has it, and how it is heard from here.
[[nodiscard]] nlohmann::json view_link(const Sight& sight, const membership::Member& member);

// All but ourselves and those that have left; by id, since names cost too much among thousands.
[[nodiscard]] nlohmann::json view_links(const Sight& sight);

// For status: members that are not alive and have not left. The latest come first, and a long list
// is cut.
[[nodiscard]] nlohmann::json view_absent(const Sight& sight);

}  // namespace shoal::host
