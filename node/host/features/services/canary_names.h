// A canary shares the host name of its slot with the old replica, to which that name leads. Without
// the tunnel, its node cannot list it at its own address instead (own_replicas.cpp).
#pragma once

#include "node/api/warning.h"
#include "node/platform/view/cluster_view.h"

namespace shoal::host {

// Returns a warning for each job with a canary that is listed under such a name.
[[nodiscard]] api::Warnings canary_name_warnings(const ClusterView& cluster);

}  // namespace shoal::host
