#include "placement/rules/moves/wanted_moves.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/model/ledger.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/room/group_room.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/standby_choice.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <set>
#include <utility>

namespace shoal::placement {
namespace {

std::vector<GroupVolume> holder_records(const View& view, const NodeId& holder,
                                        const std::vector<VolumeId>& volumes) {
    std::vector<GroupVolume> out;
    for (const VolumeId& id : volumes) {
        if (view.holder(id) == holder) out.push_back({id, view.volumes.at(id).at(holder)});
    }
    return out;
}

// The groups that the holder's drain is about to record, because they have no standby.
void add_unrecorded_groups(const View& view, const NodeId& holder, std::vector<GroupRecord>& out) {
    std::set<VolumeId> listed;
    for (const auto& [id, records] : view.volumes) {
        if (!is_evacuated(view, holder, id) || view.holder(id) != holder ||
            !records.at(holder).used || listed.contains(id) ||
            copy_index(view).group_at(holder, id) != nullptr) {
            continue;
        }
        const auto volumes = group_around(view, holder, id);
        listed.insert(volumes.begin(), volumes.end());
        out.push_back({.volumes = holder_records(view, holder, volumes)});
    }
}

std::vector<GroupRecord> groups_to_move(const View& view, const NodeId& holder) {
    std::vector<GroupRecord> out;
    for (const auto& [key, group] : copy_index(view).groups()) {
        if (key.second != holder || group.phase > GroupPhase::Transferred) continue;
        if (group.move.active || wanted_move(view, holder, group)) out.push_back(group);
    }
    add_unrecorded_groups(view, holder, out);
    std::ranges::sort(out, {}, [&](const GroupRecord& group) {
        return std::tuple{-std::int64_t{priority_of_volumes(view, ids_of(group.volumes))},
                          group.volumes.front().id, group.history};
    });
    return out;
}

std::string obstacle_on_holder(const View& view, const NodeId& holder, const GroupRecord& group) {
    if (group.volumes.size() <= kGroupVolumesMax)
        return copying_obstacle(holder_records(view, holder, ids_of(group.volumes)));
    return "replicas tie its volume to more than " + std::to_string(kGroupVolumesMax) + " others";
}

}  // namespace

bool is_evacuated(const View& view, const NodeId& holder, const VolumeId& volume) {
    const auto facts = view.facts.find(holder);
    const bool is_of_global_job = volume.index >= job::kReplicasMax;
    return facts != view.facts.end() && facts->second.availability.moves_all_volumes &&
           !is_of_global_job;
}

std::optional<MoveReason> wanted_move(const View& view, const NodeId& holder,
                                      const GroupRecord& group) {
    if (is_evacuated(view, holder, group.volumes.front().id)) return MoveReason::Drain;
    const auto facts = view.facts.find(holder);
    if (facts == view.facts.end() || group.options.copies == 0) return std::nullopt;
    const Availability& availability = facts->second.availability;
    if (availability.mode == NodeMode::Drained) return MoveReason::Drain;
    if (availability.departure == Departure::None || availability.departure == Departure::Finished)
        return std::nullopt;
    if (facts->second.draining) return MoveReason::Leave;
    // A takeover during a reboot would lose the writes since the last round.
    if (wants_takeover(view, ids_of(group.volumes))) return MoveReason::Shutdown;
    return std::nullopt;
}

bool has_move_failed(const GroupRecord& group) {
    return !group.move.active && !group.move.error.empty() && group.move.cause != Cause::Aborted;
}

bool is_leaving(const View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return facts != view.facts.end() && facts->second.draining && !SHOAL_MUTANT(LeaveWithData);
}

std::int32_t priority_of_volumes(const View& view, const std::vector<VolumeId>& volumes) {
    std::int32_t out = INT32_MIN;
    for (const job::Spec* spec : jobs_mounting(view, volumes)) {
        out = std::max(out, effective_priority(view, *spec));
    }
    return out;
}

std::vector<VolumeId> volumes_of_same_project(const View& view, const VolumeId& volume) {
    std::set<std::string_view> projects;
    for (const job::Spec* spec : jobs_mounting(view, {volume})) {
        projects.insert(job::project_of(spec->name));
    }
    projects.erase("");
    const auto is_in_project = [&](const job::Spec* spec) {
        return projects.contains(job::project_of(spec->name));
    };
    std::vector<VolumeId> out;
    for (const auto& [id, records] : view.volumes) {
        if (id == volume || view.holder(id) != view.self || !records.at(view.self).used) continue;
        if (std::ranges::any_of(jobs_mounting(view, {id}), is_in_project)) out.push_back(id);
    }
    return out;
}

MoveTargets::MoveTargets(const View& view) : view_(view), occupancy_(view) {
    for (const auto& [key, group] : copy_index(view).groups()) {
        const NodeId& holder = key.second;
        if (group.phase <= GroupPhase::Transferred && view.is_present(holder) &&
            holds_all(view, holder, ids_of(group.volumes))) {
            add(group.move.active ? group.move.to : holder, group);
        }
    }
}

void MoveTargets::add(const NodeId& node, const GroupRecord& group) {
    auto replicas = replicas_needing_room(view_, ids_of(group.volumes));
    std::erase_if(replicas, [&](const GroupReplica& one) { return runs_on(view_, node, one); });
    if (!view_.facts.contains(node) ||
        !room_obstacle(occupancy_, node, replicas, Headroom::Eventual).empty()) {
        return;
    }
    for (const GroupReplica& replica : replicas) {
        occupancy_.add(node, replica.spec->name, reserved(*replica.spec));
    }
}

Result<NodeId> MoveTargets::choose(const NodeId& holder, const GroupRecord& group) {
    const auto volumes = ids_of(group.volumes);
    const auto replicas = replicas_needing_room(view_, volumes);
    const auto nodes = rank_copy_nodes(view_, holder, group);
    const auto first_with = [&](std::optional<Headroom> room) {
        return first_without(view_, nodes, [&](const NodeId& node) {
            auto obstacle = obstacle_besides_room(view_, node, volumes);
            return obstacle.empty() && room ? room_obstacle(occupancy_, node, replicas, *room)
                                            : obstacle;
        });
    };
    auto target = first_with(Headroom::Free);
    if (!target) target = first_with(Headroom::Eventual);
    if (!target && is_leaving(view_, holder)) target = first_with(std::nullopt);
    if (target) add(*target, group);
    return target;
}

std::vector<DepartingGroup> departing_groups(const View& view, const NodeId& holder) {
    std::vector<DepartingGroup> out;
    std::optional<MoveTargets> targets;
    for (GroupRecord& group : groups_to_move(view, holder)) {
        Result<NodeId> target = group.move.to;
        if (!group.move.active) {
            if (!targets) targets.emplace(view);
            const auto obstacle = obstacle_on_holder(view, holder, group);
            target = obstacle.empty() ? targets->choose(holder, group)
                                      : Result<NodeId>{fail(Errc::Refused, obstacle)};
        }
        out.push_back({std::move(group), std::move(target)});
    }
    return out;
}

}  // namespace shoal::placement
