// A drain moves the members of a clustered application one after another.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

// Whether another member than those with these volumes is starting on another node, or about to.
// One that has crashed does not count, so that it cannot hold up the drain for good.
[[nodiscard]] bool is_other_member_starting(const View& view, const std::vector<VolumeId>& volumes);

}  // namespace shoal::placement
