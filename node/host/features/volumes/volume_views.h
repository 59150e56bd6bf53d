// The JSON of volumes with their standbys, kept copies, moves and backups.
#pragma once

#include "node/api/endpoints/volumes.h"
#include "node/host/core/member.h"

#include <string>
#include <vector>

namespace shoal::host {

// The wanted replicas that need the volume.
[[nodiscard]] std::vector<std::string> slots_using(const ClusterView& cluster,
                                                   const job::VolumeId& id);

// True while the node's volume is being moved, or swapped with a copy.
[[nodiscard]] bool is_volume_moving(const placement::View& view, const NodeId& node,
                                    const job::VolumeId& id);

// True if the node found the directory on its disk, and the holder may be an earlier identity of
// the same machine. Both records then describe one directory.
[[nodiscard]] bool may_be_holders_directory(const ClusterView& cluster, const NodeId& node,
                                            const job::VolumeId& id);

// A row for each volume of each node, and for each volume of which only copies are left.
[[nodiscard]] std::vector<api::Volume> view_volumes(const Member& member,
                                                    const volumes::Sizes& sizes);

}  // namespace shoal::host
