// This rule says which replicas of a group need room on the node that gets its volumes.
#pragma once

#include "placement/rules/copy_groups.h"

#include <algorithm>
#include <vector>

namespace shoal::placement {

// A job that has ended does not follow its volumes, and a hook runs in the room of its service.
[[nodiscard]] inline std::vector<GroupReplica> replicas_needing_room(
    const View& view, const std::vector<VolumeId>& volumes) {
    auto out = replicas_mounting(view, volumes);
    std::erase_if(out, [&](const GroupReplica& replica) {
        return job::is_hook(*replica.spec) ||
               std::ranges::any_of(
                   view.claims_at({replica.spec->name, replica.index}),
                   [&](const auto& item) { return is_over(item.second, *replica.spec); });
    });
    return out;
}

[[nodiscard]] inline bool runs_on(const View& view, const NodeId& node,
                                  const GroupReplica& replica) {
    return std::ranges::any_of(
        view.claims_at({replica.spec->name, replica.index}),
        [&](const auto& item) { return item.first.first == node && is_live(item.second.state); });
}

}  // namespace shoal::placement
