// shoal enforces no NetworkPolicy, so it accepts only one that keeps no peer from a declared port.
#pragma once

#include "node/manifests/selector.h"
#include "node/manifests/workload.h"

#include <vector>

namespace shoal::manifests {

// The workloads must have the ports of their Services.
void report_network_policy(const Object& policy, const LabelIndex& index,
                           const std::vector<Workload>& workloads);

}  // namespace shoal::manifests
