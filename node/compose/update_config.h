// Reads `deploy.update_config`, `deploy.rollback_config` and `x-shoal.canary`.
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/service.h"
#include "node/compose/yaml/reading.h"

#include <vector>

namespace shoal::compose {

// Call it after the ports and mounts of `out` are read. `ignored`: see left_out_on_request().
void read_update_config(const Value& deploy, const std::vector<Path>& ignored, Service& out,
                        Problems& problems, std::vector<Problem>& remarks);

// Call it after read_update_config().
void read_canary(const Value& canary, Service& out, Problems& problems);

}  // namespace shoal::compose
