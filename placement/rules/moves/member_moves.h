// The members of a clustered application stand in for each other, so a drain moves one at a time.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <vector>

namespace shoal::placement {

// Another replica or member whose volume is on another node than `holder`, and that has yet to run
// there.
[[nodiscard]] std::optional<SlotId> starting_member(const View& view, const NodeId& holder,
                                                    const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
