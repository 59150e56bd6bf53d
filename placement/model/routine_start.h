// Which claims a large cluster may learn a moment later.
#pragma once

#include "placement/model/view.h"

#include <cstddef>

namespace shoal::placement {

// With fewer other members present, every claim is published at once.
inline constexpr std::size_t kLargeClusterPeers = 64;

// Whether this node's claim only reports progress in the first start of a replica that could
// safely be started twice. An update, a move and the end of a failover are never routine.
// That a replica is healthy is routine only while its job starts many others.
[[nodiscard]] bool is_routine_start(const View& view, const Claim& claim);

}  // namespace shoal::placement
