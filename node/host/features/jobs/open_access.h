// These functions report the access that jobs of earlier releases keep despite today's defaults.
#pragma once

#include "node/api/endpoints/jobs.h"
#include "node/api/warning.h"
#include "node/platform/view/cluster_view.h"

#include <vector>

namespace shoal::host {

[[nodiscard]] std::vector<api::OpenAccess> open_access_of(const ClusterView& cluster,
                                                          const job::Spec& spec);

// There is one warning for each project, and for each job without one.
[[nodiscard]] api::Warnings open_access_warnings(const ClusterView& cluster);

}  // namespace shoal::host
