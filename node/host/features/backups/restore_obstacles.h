// What in the present cluster keeps a saved job from running with its own data. Each function
// returns the reason with its remedy, or an empty string.
#pragma once

#include "node/host/features/backups/cluster_export.h"

#include <string>

namespace shoal::host::backup {

// `state` is an export of this cluster.
[[nodiscard]] std::string saved_volume_obstacle(const ClusterView& cluster,
                                                const ClusterExport& state, const VolumeId& id);

[[nodiscard]] std::string saved_secret_obstacle(const placement::View& view, const job::Spec& spec);

}  // namespace shoal::host::backup
