// How this node hears the others, as the JSON of docs/reference/api.md.
#pragma once

#include "membership/roster_view.h"
#include "node/api/endpoints/status.h"
#include "node/host/core/sight.h"

namespace shoal::host {

// A member's standing, since when it has it, and how it is heard from here.
[[nodiscard]] api::Link view_link(const Sight& sight, const membership::Member& member);

// All but ourselves and those that have left; by id, since names cost too much among thousands.
[[nodiscard]] api::NodeLinks view_links(const Sight& sight);

// For status: members that are not alive and have not left. The latest come first, and a long list
// is cut.
[[nodiscard]] std::vector<api::Absent> view_absent(const Sight& sight);

}  // namespace shoal::host
