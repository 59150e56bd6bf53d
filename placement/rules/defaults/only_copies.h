// The data that the cluster would lose with a node.
#pragma once

#include "placement/model/view.h"

#include <vector>

namespace shoal::placement {

// Whether somebody may miss this data. Nobody misses that of a temporary job, or of a cache that
// may start empty.
[[nodiscard]] bool is_meant_to_last(const View& view, const VolumeId& id,
                                    const VolumeRecord& record);

// The volumes that are meant to last, and that exist only on this node.
[[nodiscard]] std::vector<VolumeId> only_copies(const View& view, const NodeId& node);

// The volumes that are meant to last, and that this node would take along if it left. A node that
// `moves` its replicas first hands over those with a standby.
[[nodiscard]] std::vector<VolumeId> stranded_by_leaving(const View& view, bool moves);

}  // namespace shoal::placement
