// How this node hears the others, and why it takes some for gone, as the JSON of
// docs/reference/api.md.
#pragma once

#include "membership/membership.h"
#include "node/host/core/sight.h"
#include "node/host/core/verdict.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host {

// Who accuses the member, and the votes of its witnesses; nothing if nobody does.
[[nodiscard]] std::optional<Verdict> verdict_of(const Sight& sight,
                                                const membership::Member& member);

// Why the member has its standing; empty for one that is alive. Looks at the whole roster, so do
// not call it for every member.
[[nodiscard]] std::string detail_of(const Sight& sight, const membership::Member& member);

// A member's standing, since when it has it, and how it is heard from here.
[[nodiscard]] nlohmann::json view_link(const Sight& sight, const membership::Member& member);

// All but ourselves and those that have left; by id, since names cost too much among thousands.
[[nodiscard]] nlohmann::json view_links(const Sight& sight);

// For status: members that are not alive and have not left. The latest come first, and a long list
// is cut.
[[nodiscard]] nlohmann::json view_absent(const Sight& sight);

}  // namespace shoal::host
