// Where the replicas of a service may run and would best: "deploy.placement".
#pragma once

#include "node/compose/reading.h"
#include "node/compose/service.h"

#include <vector>

namespace shoal::compose {

// The findings of `out` get the constraints that cannot be applied.
void read_placement(const Value& placement, Service& out, Problems& problems,
                    std::vector<Problem>& remarks);

}  // namespace shoal::compose
