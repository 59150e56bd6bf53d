// How much room each node has for a framework: its free room or, beside a backlog of batch tasks,
// what the frameworks lack for an equal share. The node's waiting line has the last word.
#pragma once

#include "placement/model/view.h"

#include <map>

namespace shoal::host::offers {

using RoomByNode = std::map<NodeId, job::Resources>;

// `need` is that of one task. The room in `kept` is left out.
[[nodiscard]] RoomByNode offered_room(const placement::View& view, Instant now, job::Resources need,
                                      const RoomByNode& kept = {});

}  // namespace shoal::host::offers
