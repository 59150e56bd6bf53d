#include "placement/rules/room/room_holds.h"

#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/standby_choice.h"

#include <algorithm>
#include <chrono>

namespace shoal::placement {
namespace {

// An obstacle to a takeover passes by itself while the members decide on the holder's death.
constexpr Duration kVerdictTime = std::chrono::minutes{1};

bool expects_takeover(const View& view, const Published<GroupRecord>& group, const CopyRecord& copy,
                      Instant now) {
    const auto holder = view.peers.find(group.node);
    if (holder == view.peers.end() || copy.round == 0 || copy.damaged) return false;
    const Standing standing = holder->second.standing;
    if (standing != Standing::Suspect && standing != Standing::Unreachable &&
        standing != Standing::Dead) {
        return false;
    }
    const bool needs_person = view.members() <= 2 && !group->options.unwitnessed;
    const bool is_refused =
        !copy.takeover_obstacle.empty() && now >= holder->second.since + kVerdictTime;
    return !needs_person && !is_refused && holder_patience(view, *group.record) &&
           holds_all(view, group.node, ids_of(copy.volumes));
}

// A departing node moves one project at a time, and its other replicas move at once. They must not
// take the room of the volumes whose turn has not come.
bool expects_move(const View& view, const Published<GroupRecord>& group, const NodeId& node) {
    const auto facts = view.facts.find(group.node);
    if (facts == view.facts.end() || facts->second.availability.departure == Departure::None ||
        group->move.active || !moves_with_drain(view, group.node, *group.record) ||
        SHOAL_MUTANT(KeepRoomOnlyInMove)) {
        return false;
    }
    const auto target = choose_move_target(view, group.node, *group.record);
    return target && *target == node;
}

bool is_becoming_current(const View& view, const NodeId& node, const CopyRecord& copy,
                         Instant now) {
    if (copy.state != CopyState::Standby) return copy.state == CopyState::Installing;
    const auto group = copy_index(view).group(copy.history);
    if (!group) return false;
    const bool is_moving = view.is_present(group->node) && (is_move_target(*group->record, node) ||
                                                            expects_move(view, *group, node));
    return (is_moving || expects_takeover(view, *group, copy, now)) &&
           obstacle_for_group(view, node, ids_of(copy.volumes)).empty();
}

bool needs_room_on(const View& view, const NodeId& node, const GroupReplica& replica) {
    const job::Spec& spec = *replica.spec;
    return work_class(spec) != WorkClass::Batch &&
           std::ranges::none_of(view.claims_at({spec.name, replica.index}), [&](const auto& item) {
               return is_over(item.second, spec) ||
                      (item.first.first == node && is_live(item.second.state));
           });
}

}  // namespace

std::vector<GroupReplica> expected_replicas(const View& view, const NodeId& node, Instant now) {
    std::vector<GroupReplica> out;
    if (SHOAL_MUTANT(StandbyKeepsNoRoom)) return out;
    for (const auto& [key, copy] : copy_index(view).copies()) {
        if (key.second != node || !is_becoming_current(view, node, copy, now)) continue;
        for (const GroupReplica& replica : replicas_mounting(view, ids_of(copy.volumes))) {
            const auto is_same = [&](const GroupReplica& other) {
                return other.spec == replica.spec && other.index == replica.index;
            };
            if (needs_room_on(view, node, replica) && std::ranges::none_of(out, is_same))
                out.push_back(replica);
        }
    }
    return out;
}

}  // namespace shoal::placement
