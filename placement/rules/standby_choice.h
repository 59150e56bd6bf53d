// Which nodes keep the standby copies of a group, and which node it moves to.
#pragma once

#include "placement/model/copy_records.h"
#include "placement/model/view.h"

#include <optional>

namespace shoal::placement {

// Adds standbys until there are enough, and releases the others once those are ready. `retained`
// is not released.
void choose_standbys(const View& view, Instant now, const std::optional<NodeId>& retained,
                     GroupRecord& group);

// The best node that can run the group's replicas now. The error says why none can.
[[nodiscard]] Result<NodeId> choose_move_target(const View& view, const NodeId& holder,
                                                const GroupRecord& group,
                                                const std::vector<GroupRecord>& companions = {});

// The volumes for whose replicas the node needs room: the group's, and those that move there with
// it.
[[nodiscard]] std::vector<VolumeId> volumes_arriving(const NodeId& node, const GroupRecord& group,
                                                     const std::vector<GroupRecord>& companions);

// The other volumes of this node that the jobs of the volume's projects mount.
[[nodiscard]] std::vector<VolumeId> volumes_of_same_project(const View& view,
                                                            const VolumeId& volume);

// True if the holder is drained, leaves or shuts down, and moves the group for that reason.
[[nodiscard]] bool moves_with_drain(const View& view, const NodeId& holder,
                                    const GroupRecord& group);

// A node that leaves the cluster never returns, so its volumes move even to a node without room.
[[nodiscard]] bool is_leaving(const View& view, const NodeId& node);

}  // namespace shoal::placement
