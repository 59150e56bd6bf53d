// Which level (node/base/level.h) the whole cluster has: that of its oldest member.
#pragma once

#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/model/view.h"

#include <cstdint>
#include <optional>

namespace shoal::placement {

struct CommonLevel {
    std::uint32_t level = 0;
    std::optional<NodeId> held_by{};  // a member that knows less than this node
};

// A member that has been away for a day counts no more: it may never come back.
[[nodiscard]] bool is_counted_on(const View& view, const NodeId& node, Instant now);

[[nodiscard]] CommonLevel common_level(const View& view, Instant now);

}  // namespace shoal::placement
