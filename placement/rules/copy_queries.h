// Small questions about records and nodes that the parts of the copy machine share.
#pragma once

#include "placement/model/copy_index.h"
#include "placement/model/view.h"
#include "placement/rules/copy_groups.h"

#include <algorithm>
#include <vector>

namespace shoal::placement {

[[nodiscard]] inline bool overlaps(const std::vector<GroupVolume>& members,
                                   const std::vector<VolumeId>& volumes) {
    return std::any_of(members.begin(), members.end(), [&](const GroupVolume& member) {
        return std::find(volumes.begin(), volumes.end(), member.id) != volumes.end();
    });
}

[[nodiscard]] inline bool mounts_locked_volume(const View& view, const job::Spec& spec,
                                               std::uint32_t index) {
    if (view.locked_volumes.empty()) return false;
    const auto volumes = volumes_of(spec.container.mounts, index);
    return std::any_of(volumes.begin(), volumes.end(),
                       [&](const VolumeId& id) { return view.locked_volumes.contains(id); });
}

[[nodiscard]] inline bool is_move_target(const GroupRecord& group, const NodeId& node) {
    return group.move.active && group.move.to == node;
}

[[nodiscard]] inline bool is_standby_of(const GroupRecord& group, const NodeId& node) {
    return std::find(group.standbys.begin(), group.standbys.end(), node) != group.standbys.end();
}

// The former holder of a group that wants no standby keeps its copy for a while, without rounds.
[[nodiscard]] inline bool receives_rounds(const GroupRecord& group, const NodeId& node) {
    return group.phase <= GroupPhase::Sealed &&
           (is_move_target(group, node) ||
            (group.options.copies != 0 && is_standby_of(group, node)));
}

[[nodiscard]] inline bool has_ready_copy(const View& view, const GroupRecord& group,
                                         const NodeId& node) {
    const CopyRecord* copy = copy_index(view).standby_at(node, group);
    return copy != nullptr && copy->round != 0;
}

[[nodiscard]] inline bool is_swapping(const CopyRecord& copy) {
    return copy.state == CopyState::SettingAside || copy.state == CopyState::Installing;
}

// While this is true, the node's records of the volume's group may be only partly published.
[[nodiscard]] inline bool is_swapping_at(const View& view, const NodeId& node, const VolumeId& id) {
    const auto copies = copy_index(view).copies_of(id);
    return std::any_of(copies.begin(), copies.end(), [&](const auto& copy) {
        return copy.node == node && is_swapping(*copy.record);
    });
}

[[nodiscard]] inline bool is_in_sync_with(const View& view, const NodeId& node) {
    return view.is_present(node) && !view.unsynced.since(node);
}

[[nodiscard]] inline bool has_departed(const View& view, const NodeId& node) {
    return node != view.self && (!view.peers.contains(node) || view.has_left(node));
}

[[nodiscard]] inline bool holds_all(const View& view, const NodeId& node,
                                    const std::vector<VolumeId>& volumes) {
    return std::all_of(volumes.begin(), volumes.end(),
                       [&](const VolumeId& id) { return view.holder(id) == node; });
}

// True if no replica ties another volume of the holder to these, which must be sorted.
[[nodiscard]] inline bool is_whole_group(const View& view, const NodeId& holder,
                                         const std::vector<VolumeId>& volumes) {
    return std::all_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
        const auto tied = group_around(view, holder, id);
        return std::includes(volumes.begin(), volumes.end(), tied.begin(), tied.end());
    });
}

// True if replicas no longer tie these volumes of this node together. Those that no job mounts stay
// with their group.
[[nodiscard]] inline bool has_split(const View& view, std::vector<VolumeId> volumes) {
    std::erase_if(volumes, [&](const VolumeId& id) { return !view.users.contains(id.name); });
    return !volumes.empty() && group_around(view, view.self, volumes.front()) != volumes;
}

}  // namespace shoal::placement
