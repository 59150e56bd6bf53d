// Gives up, without being asked to, nodes that are certainly gone for good.
//
// Where nodes come and go by the dozen, many die and nobody runs `shoal node forget` for them. All
// others would remember them and look for them for ever, and would keep the logs of nodes that
// left. One node gives them up for all.
#pragma once

#include "membership/roster_view.h"
#include "node/agent/absences.h"
#include "node/agent/grave.h"
#include "node/base/time.h"
#include "placement/model/view.h"
#include "store/store_view.h"

#include <vector>

namespace shoal::agent {

// The time since the node died or left, as this node has seen it.
inline constexpr Duration kBuriedAfter = std::chrono::hours{24 * 7};

// The grave that covers all that is known of the member now.
[[nodiscard]] Grave grave_of(const membership::Member& member, store::StoreView store);

struct BurialTimes {
    Instant now;
    WallTime wall;
    const Absences& absences;
};

// The nodes that this one has to give up now: for a week they have been certified gone, or gone by
// their own word. Each is given up by the first of all present nodes in rendezvous order. A node
// that holds a volume with a name is left for a person to give up, because replicas would start
// without their data. So is an unreachable one: two sides of a partition that forgot each other
// would both delete what the other has renewed, and run jobs that must not run twice.
[[nodiscard]] std::vector<Grave> graves_due(const BurialTimes& times,
                                            membership::RosterView members, store::StoreView store,
                                            const placement::View& view);

// Whether the member was forgotten over a week ago, or before this node knew it.
[[nodiscard]] bool is_long_forgotten(const membership::Member& member, store::StoreView store,
                                     WallTime wall);

// Whether this node is the one to advance the horizon (store/horizon.h), and may do so now.
[[nodiscard]] bool advances_horizon(Instant now, const placement::View& view);

}  // namespace shoal::agent
