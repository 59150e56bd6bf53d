#include "placement/rules/room/room_holds.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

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

// A move that is transferred is installed even if its holder is lost.
std::optional<ExpectedGroup> arrival_of_copy(const View& view, const NodeId& node,
                                             const CopyRecord& copy, Instant now) {
    ExpectedGroup out{.node = node, .volumes = ids_of(copy.volumes)};
    if (copy.state == CopyState::Installing) return out;
    const auto group = copy_index(view).group(copy.history);
    if (copy.state != CopyState::Standby || !group) return std::nullopt;
    if (group->record->phase == GroupPhase::Transferred && group->record->move.to == node &&
        holds_all(view, group->node, out.volumes)) {
        return out;
    }
    out.arrival = Arrival::Takeover;
    const bool takes_over = expects_takeover(view, *group, copy, now) &&
                            obstacle_besides_room(view, node, out.volumes).empty();
    return takes_over ? std::optional{out} : std::nullopt;
}

std::optional<ExpectedGroup> arrival_of_move(const View& view, const NodeId& holder,
                                             const GroupRecord& group) {
    const NodeId& target = group.move.to;
    const auto volumes = ids_of(group.volumes);
    if (!group.move.active || group.phase > GroupPhase::Sealed || !view.is_present(holder) ||
        !holds_all(view, holder, volumes)) {
        return std::nullopt;
    }
    const bool is_sealed = group.phase == GroupPhase::Sealed;
    if (!is_sealed && !obstacle_besides_room(view, target, volumes).empty()) return std::nullopt;
    const CopyRecord* copy = copy_index(view).standby_at(target, group);
    const bool is_granted =
        is_sealed || (copy != nullptr && copy->granted == group.move.first_round);
    return ExpectedGroup{target, is_granted ? Arrival::GrantedMove : Arrival::Move, volumes,
                         group.history, group.move.first_round};
}

// A holder moves one project at a time, and its other replicas move at once. They must not take the
// room of the volumes whose turn has not come.
void add_coming_moves(const View& view, std::vector<ExpectedGroup>& out) {
    for (const auto& [holder, facts] : view.facts) {
        const Availability& availability = facts.availability;
        const bool is_emptied =
            availability.is_drained() || availability.departure == Departure::Announced;
        if (!is_emptied || !view.is_present(holder) || SHOAL_MUTANT(KeepRoomOnlyInMove)) continue;
        for (const auto& [group, target] : departing_groups(view, holder)) {
            // A drain can fail for days, while its replicas run on and others may need the room.
            const bool is_stuck = group.move.reason == MoveReason::Drain && has_move_failed(group);
            if (target && !group.move.active && !is_stuck)
                out.push_back({*target, Arrival::Move, ids_of(group.volumes)});
        }
    }
}

// Null if the replica has to wait for another job.
const job::Spec* next_version(const View& view, const GroupReplica& replica) {
    const job::Spec& spec = *replica.spec;
    const bool waits = waits_for(view, spec).has_value();
    if ((waits || needs_upkeep(view, spec)) && is_kept_up(view, spec, replica.index))
        return &held_template(view, spec, replica.index);
    return waits ? nullptr : &spec;
}

}  // namespace

std::vector<ExpectedGroup> arriving_groups(const View& view, Instant now,
                                           const std::optional<NodeId>& only) {
    const auto is_meant = [&](const NodeId& node) { return only.value_or(node) == node; };
    std::vector<ExpectedGroup> out;
    for (const auto& [key, copy] : copy_index(view).copies()) {
        if (!is_meant(key.second) || SHOAL_MUTANT(StandbyKeepsNoRoom)) continue;
        if (auto one = arrival_of_copy(view, key.second, copy, now)) out.push_back(std::move(*one));
    }
    for (const auto& [key, group] : copy_index(view).groups()) {
        if (!group.move.active || !is_meant(group.move.to)) continue;
        if (auto one = arrival_of_move(view, key.second, group)) out.push_back(std::move(*one));
    }
    if (!view.volumes.empty()) add_coming_moves(view, out);
    std::erase_if(out, [&](const ExpectedGroup& group) { return !is_meant(group.node); });
    return out;
}

std::vector<GroupReplica> expected_replicas(const View& view,
                                            const std::vector<VolumeId>& volumes) {
    std::vector<GroupReplica> out;
    for (const GroupReplica& replica : replicas_needing_room(view, volumes)) {
        if (job::is_batch(*replica.spec) || job::is_one_off(replica.spec->name) ||
            work_class(*replica.spec) == WorkClass::Batch) {
            continue;
        }
        if (const job::Spec* version = next_version(view, replica))
            out.push_back({version, replica.index});
    }
    return out;
}

}  // namespace shoal::placement
