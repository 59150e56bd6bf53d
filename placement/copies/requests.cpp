// Validates the requests of users, and turns them into changes of groups and copies.
#include "placement/copies/follower.h"
#include "placement/copies/holder.h"
#include "placement/copies/promotion.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/standby_choice.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// Why taking over from that node needs `force`; empty if it does not.
std::string takeover_risk(const View& view, const NodeId& node, const VolumeId& volume) {
    const auto peer = view.peers.find(node);
    if (peer == view.peers.end()) return {};
    const auto text = view.name_of(node) + " has volume " + to_string(volume);
    if (present(peer->second.standing)) {
        return text +
               " and is alive: shoal volume mv loses no writes, and --force uses the copy anyway";
    }
    if (peer->second.standing != Standing::AgentDown) return {};
    return text +
           " and only its agent is down, so its containers may still write: start the agent, or "
           "add --force";
}

void join_move(CopyStep& step, const CopyRequest& request, const GroupRecord& group) {
    step.change.effects.emplace_back(CopyResponse{.request = request.request,
                                                  .history = group.history,
                                                  .round = group.move.first_round,
                                                  .node = group.move.to});
}

void handle_transferred(CopyStep& step, const CopyRequest& request, const GroupRecord& group) {
    const VolumeId& volume = request.volumes.front();
    if (request.action != CopyAction::Use) {
        return step.respond(request, CopyStatus::Conflict,
                            "volume " + to_string(volume) + " is already transferred to " +
                                step.view.name_of(group.move.to));
    }
    auto risk = takeover_risk(step.view, group.move.to, volume);
    if (!risk.empty() && !request.force)
        return step.respond(request, CopyStatus::Conflict, std::move(risk));
    reclaim_transferred(step, group);
    step.respond(request, CopyStatus::Accepted);
}

void use_stale_copy(CopyStep& step, const CopyRequest& request, const NodeId& holder) {
    const View& view = step.view;
    const auto volumes = group_around(view, holder, request.volumes.front());
    auto records = step.own_records(volumes);
    std::erase_if(records, [&](const GroupVolume& own) {
        return !own.record.used || own.record.condition == VolumeCondition::Lost ||
               view.locked_volumes.contains(own.id);
    });
    const auto node = view.name_of(view.self);
    if (records.size() != volumes.size()) {
        return step.respond(request, CopyStatus::Conflict,
                            node + " has no stale copy of each of " + show_volumes(volumes));
    }
    auto risk = request.force ? "" : takeover_risk(view, holder, request.volumes.front());
    if (!risk.empty()) return step.respond(request, CopyStatus::Conflict, std::move(risk));
    if (const auto unfit = unfit_for_group(view, view.self, volumes); !unfit.empty())
        return step.respond(request, CopyStatus::NoPlace, node + " " + unfit);
    promote_stale(step, std::move(records));
    step.respond(request, CopyStatus::Accepted);
}

void handle_sync(CopyStep& step, const CopyRequest& request, GroupRecord group) {
    const auto name = "volume " + to_string(request.volumes.front());
    if (group.move.active)
        return step.respond(request, CopyStatus::Conflict, name + " is being moved");
    if (group.options.copies == 0) {
        return step.respond(
            request, CopyStatus::Conflict,
            name + " has no standby; set x-shoal: {standby: true}, or use run --standby");
    }
    if (group.standbys.empty()) choose_standbys(step.view, step.now, std::nullopt, group);
    if (group.standbys.empty()) {
        return step.respond(request, CopyStatus::NoPlace,
                            name + " has no standby: " + group.shortage);
    }
    // A holder whose disk has gone back in time must not overtake its standbys while it is alone.
    const auto& peers = step.view.peers;
    if (std::none_of(peers.begin(), peers.end(),
                     [&](const auto& peer) { return is_in_sync_with(step.view, peer.first); })) {
        return step.respond(request, CopyStatus::Unavailable,
                            "the standby of " + name + " is not reachable");
    }
    ++group.round;
    step.accept(request, group);
}

void register_copy(CopyStep& step, const CopyRequest& request) {
    auto volumes = request.volumes;
    std::sort(volumes.begin(), volumes.end());
    if (request.copy == 0 || !is_valid_group(volumes)) {
        return step.respond(request, CopyStatus::Conflict, "the volumes of the copy are invalid");
    }
    CopyRecord copy{.id = request.copy, .state = CopyState::Kept, .as_of = step.wall};
    for (const VolumeId& id : volumes) {
        copy.volumes.push_back({.id = id});
    }
    if (!step.ledger.copies().contains(copy.id)) step.put(copy);
    step.respond(request, CopyStatus::Accepted);
}

// Why the copy cannot be deleted; empty if it can. A swap is never given up, because that would
// leave some of the group's directories in place.
std::string removal_conflict(const View& view, const CopyRecord& copy) {
    if (is_swapping(copy) && !copy.error.empty()) {
        return "the directories of the copy are being renamed, which continues once this is "
               "repaired: " +
               copy.error;
    }
    const auto group = copy_index(view).group(copy.history);
    const bool is_target = group && is_move_target(*group->record, view.self) && copy.error.empty();
    return is_swapping(copy) || is_target ? "a move or a takeover is using the copy" : "";
}

// Why the copy cannot become current; empty if it can.
std::string use_conflict(const CopyStep& step, const CopyRecord& copy, bool force) {
    if (copy.state == CopyState::Standby && copy.round == 0) return "the copy is not complete yet";
    if (step.ledger.is_swapping(ids_of(copy.volumes)))
        return "the volume is already being replaced";
    for (const GroupVolume& volume : copy.volumes) {
        const auto holder = step.view.holder(volume.id);
        if (!holder || force) continue;
        auto risk = takeover_risk(step.view, *holder, volume.id);
        if (!risk.empty()) return risk;
    }
    return {};
}

}  // namespace

void GroupHolder::handle(CopyStep& step, const CopyRequest& request) {
    const VolumeId volume = request.volumes.empty() ? VolumeId{} : request.volumes.front();
    const auto name = "volume " + to_string(volume);
    const VolumeRecord* own = step.executor.volumes().find(volume);
    const auto holder = step.view.holder(volume);
    if (own != nullptr && request.action == CopyAction::Use && holder && holder != step.view.self)
        return use_stale_copy(step, request, *holder);
    if (own == nullptr || !own->used || holder != step.view.self) {
        return step.respond(request, CopyStatus::NotFound,
                            step.view.name_of(step.view.self) + " has no current data of " + name);
    }
    const GroupRecord* known = step.ledger.group_with(volume);
    auto group = known == nullptr ? new_group(step, volume) : Result<GroupRecord>{*known};
    if (!group) return step.respond(request, CopyStatus::Conflict, group.error().detail);
    if (request.joins && group->move.active) return join_move(step, request, *group);
    if (group->phase == GroupPhase::Transferred) return handle_transferred(step, request, *group);
    if (request.action == CopyAction::Move) return handle_move(step, request, *group);
    if (request.action == CopyAction::Sync) return handle_sync(step, request, *group);
    if (request.action == CopyAction::Use) {
        return step.respond(request, CopyStatus::Conflict,
                            name + " is already current on this node");
    }
    if (!group->move.active)
        return step.respond(request, CopyStatus::Conflict, name + " is not being moved");
    Mover::abandon(step, *group, "it was cancelled");
    step.accept(request, *group);
}

void GroupHolder::handle_move(CopyStep& step, const CopyRequest& request, GroupRecord group) {
    const View& view = step.view;
    const auto name = "volume " + to_string(request.volumes.front());
    if (group.move.active) {
        return step.respond(request, CopyStatus::Conflict,
                            name + " is already moving to " + view.name_of(group.move.to));
    }
    if (request.node == view.self) {
        return step.respond(request, CopyStatus::Conflict,
                            name + " is already on " + view.name_of(view.self));
    }
    if (has_split(view, ids_of(group.volumes))) {
        return step.respond(request, CopyStatus::Conflict,
                            "the group of " + name + " is changing; try again in 10 seconds");
    }
    const auto target = request.node.is_zero() ? MoveTargets{view}.choose(view.self, group)
                                               : Result<NodeId>{request.node};
    if (!target) {
        return step.respond(request, CopyStatus::NoPlace,
                            name + " cannot move: " + target.error().detail);
    }
    const auto obstacle = obstacle_for_group(view, *target, ids_of(group.volumes));
    if (!obstacle.empty()) {
        return step.respond(request, CopyStatus::NoPlace,
                            name + " cannot move: " + view.name_of(*target) + " " + obstacle);
    }
    begin_moves(step, group, *target, {request.volumes.begin() + 1, request.volumes.end()},
                MoveReason::Requested);
    step.accept(request, group);
}

void CopyFollower::handle(CopyStep& step, const CopyRequest& request) {
    if (request.action == CopyAction::Register) return register_copy(step, request);
    const auto node = step.view.name_of(step.view.self);
    const auto found = step.ledger.copies().find(request.copy);
    if (found == step.ledger.copies().end() || found->second.state == CopyState::Deleting) {
        return step.respond(request, CopyStatus::NotFound,
                            node + " has no copy " + show_copy_id(request.copy));
    }
    CopyRecord copy = found->second;
    Progress& progress = progress_[copy.id];
    if (request.action == CopyAction::Remove) {
        auto conflict =
            progress.use ? "the copy is being installed" : removal_conflict(step.view, copy);
        if (!conflict.empty())
            return step.respond(request, CopyStatus::Conflict, std::move(conflict));
        copy.state = CopyState::Deleting;
        copy.error.clear();
        step.put(copy);
        return step.respond(request, CopyStatus::Accepted);
    }
    auto conflict = progress.use ? "the copy is already being installed"
                                 : use_conflict(step, copy, request.force);
    if (!conflict.empty()) return step.respond(request, CopyStatus::Conflict, std::move(conflict));
    const auto unfit = unfit_for_group(step.view, step.view.self, ids_of(copy.volumes));
    if (!unfit.empty() && !holds_all(step.view, step.view.self, ids_of(copy.volumes))) {
        return step.respond(request, CopyStatus::NoPlace, node + " " + unfit);
    }
    progress.use = request;
    progress.retry_at.clear();
}

}  // namespace shoal::placement
