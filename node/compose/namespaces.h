// Reads `network_mode: none` and `pid: host`.
#pragma once

#include "node/compose/service.h"

#include <vector>

namespace shoal::compose {

// Call it after the ports of `out` are read. `ignored`: see left_out_on_request().
void read_namespaces(const Value& keys, const std::vector<Path>& ignored, Service& out,
                     Problems& problems);

}  // namespace shoal::compose
