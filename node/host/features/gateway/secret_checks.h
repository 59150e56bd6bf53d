// Checks new values of secrets against the routes that would use them.
#pragma once

#include "node/platform/view/cluster_view.h"
#include "placement/model/view.h"

namespace shoal::host::gateway {

using NewSecrets = std::map<std::string, placement::SecretRecord>;

// `view` has the jobs as they will be. Fails if a certificate, its key or credentials are unusable.
[[nodiscard]] Result<void> check_route_secrets(const ClusterView& cluster,
                                               const placement::View& view,
                                               const NewSecrets& secrets);

}  // namespace shoal::host::gateway
