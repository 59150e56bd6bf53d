// A service's `blkio_config` and `device_cgroup_rules`.
#pragma once

#include "node/compose/service.h"

namespace shoal::compose {

// Releases refused both keys, so a path of --allow-ignored in `ignored` still leaves them out.
void read_device_limits(const Value& keys, const std::vector<Path>& ignored, Service& out,
                        Problems& problems);

}  // namespace shoal::compose
