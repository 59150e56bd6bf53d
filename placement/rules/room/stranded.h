// A service is stranded if its volumes keep it on a node that has no room for it.
#pragma once

#include "placement/rules/occupancy.h"

#include <vector>

namespace shoal::placement {

// True if no replica runs with these volumes of this node, and a service that mounts them does not
// fit into that kind of room here. Moving the volumes then interrupts nothing.
[[nodiscard]] bool is_stranded(const View& view, const std::vector<VolumeId>& volumes,
                               Headroom room);

}  // namespace shoal::placement
