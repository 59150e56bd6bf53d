// Reads `deploy.update_config` and `deploy.rollback_config`.
#pragma once

#include "node/compose/keys.h"
#include "node/compose/reading.h"
#include "node/compose/service.h"

#include <vector>

namespace shoal::compose {

// Call it after the ports and mounts of `out` are read. `ignored`: see left_out_on_request().
void read_update_config(const Value& deploy, const std::vector<Path>& ignored, Service& out,
                        Problems& problems, std::vector<Problem>& remarks);

}  // namespace shoal::compose
