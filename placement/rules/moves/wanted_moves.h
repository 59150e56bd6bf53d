// Which groups should leave their holders, and where they go. Any node derives this from its view,
// so a restarted holder knows why it moves a group, and a target can keep room before it is asked.
#pragma once

#include "placement/model/copy_records.h"
#include "placement/rules/copy_groups.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::placement {

// Why the holder's maintenance needs the group elsewhere. Only the holder itself derives
// MoveReason::Stranded.
[[nodiscard]] std::optional<MoveReason> wanted_move(const View& view, const NodeId& holder,
                                                    const GroupRecord& group);

// True if the group's last move has failed, and was not just cancelled because its reason passed.
[[nodiscard]] bool has_move_failed(const GroupRecord& group);

// True if the holder's drain moves this volume even without a standby.
[[nodiscard]] bool is_evacuated(const View& view, const NodeId& holder, const VolumeId& volume);

// A node that leaves the cluster never returns, so its volumes move even to a node without room.
[[nodiscard]] bool is_leaving(const View& view, const NodeId& node);

// The highest priority of the jobs that mount the volumes.
[[nodiscard]] std::int32_t priority_of_volumes(const View& view,
                                               const std::vector<VolumeId>& volumes);

// The other volumes of this node that the jobs of the volume's projects mount.
[[nodiscard]] std::vector<VolumeId> volumes_of_same_project(const View& view,
                                                            const VolumeId& volume);

// Chooses targets by an estimate of their room, which counts the groups that are on their way.
class MoveTargets {
public:
    // The view must outlive this object, and must not change meanwhile.
    explicit MoveTargets(const View& view);

    // Returns the best node that can run the group's replicas, and counts them there from now on.
    // The error says why none can.
    [[nodiscard]] Result<NodeId> choose(const NodeId& holder, const GroupRecord& group);
    // Counts the group's replicas on that node, if they fit and do not run there yet.
    void add(const NodeId& node, const GroupRecord& group);

private:
    const View& view_;
    Occupancy occupancy_;
};

struct DepartingGroup {
    GroupRecord group{};  // Its history is 0 until the holder has recorded the group.
    Result<NodeId> target{};
};

// The moves of the holder that are under way or wanted, in the order in which it begins them.
[[nodiscard]] std::vector<DepartingGroup> departing_groups(const View& view, const NodeId& holder);

}  // namespace shoal::placement
