// A service is stranded if its volumes keep it on a node that has no room for it.
#pragma once

#include "placement/model/view.h"

#include <vector>

namespace shoal::placement {

// True if no replica runs with these volumes of this node, and a service that mounts them would not
// fit here even after the batch tasks have ended. Moving the volumes then interrupts nothing.
[[nodiscard]] bool is_stranded(const View& view, const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
