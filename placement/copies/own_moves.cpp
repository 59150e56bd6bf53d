// The moves that a holder begins and cancels without a request: for its maintenance, and for a
// stranded service.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/copies/holder.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/moves/member_moves.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/room/stranded.h"

#include <algorithm>
#include <cstdint>
#include <tuple>

namespace shoal::placement {
namespace {

constexpr Duration kDrainMoveRetry = std::chrono::minutes{1};
constexpr Duration kDepartureMoveRetry = std::chrono::seconds{3};
// Room can be short for a moment, as during a release. This is also the pause after a failed move.
constexpr Duration kMoveStrandedAfter = std::chrono::seconds{30};

// A node moves one project at a time. But a move can wait for room for minutes, so it must not
// hold up a group with a higher priority.
bool waits_for_other_move(const CopyStep& step, const GroupRecord& group) {
    const View& view = step.view;
    const std::int32_t own = priority_of_volumes(view, ids_of(group.volumes));
    return std::ranges::any_of(step.ledger.groups(), [&](const auto& item) {
        const GroupRecord& other = item.second;
        return other.move.active && view.is_present(other.move.to) &&
               (priority_of_volumes(view, ids_of(other.volumes)) >= own ||
                SHOAL_MUTANT(MoveInAnyOrder));
    });
}

std::optional<MoveReason> reason_to_move(const CopyStep& step, const GroupRecord& group) {
    if (const auto wanted = wanted_move(step.view, step.view.self, group)) return wanted;
    const auto volumes = ids_of(group.volumes);
    const bool lacks_room = step.may_rebalance && wants_takeover(step.view, volumes) &&
                            is_stranded(step.view, volumes, Headroom::Preemptible);
    return lacks_room ? std::optional{MoveReason::Stranded} : std::nullopt;
}

// A service that only waits for tasks here gains nothing by waiting for those of another node.
bool gains_room(const View& view, const GroupRecord& group, const NodeId& target) {
    const auto volumes = ids_of(group.volumes);
    return is_stranded(view, volumes, Headroom::Eventual) ||
           obstacle_for_group(view, target, volumes, Headroom::Preemptible).empty();
}

// The volumes of the group's project that have to leave too.
std::vector<VolumeId> wanted_companions(const CopyStep& step, const GroupRecord& group) {
    auto out = volumes_of_same_project(step.view, group.volumes.front().id);
    std::erase_if(out, [&](const VolumeId& id) {
        const GroupRecord* other = step.ledger.group_with(id);
        return other == nullptr || !wanted_move(step.view, step.view.self, *other);
    });
    return out;
}

const char* cancellation_text(MoveReason reason) {
    if (reason == MoveReason::Stranded) return "the automatic rebalance has cancelled it";
    return reason == MoveReason::Shutdown ? "the shutdown could not wait for it"
                                          : "the drain has ended";
}

}  // namespace

std::vector<const GroupRecord*> GroupHolder::groups_by_priority(const CopyStep& step) {
    std::vector<const GroupRecord*> out;
    for (const auto& [history, group] : step.ledger.groups()) {
        out.push_back(&group);
    }
    const auto own = step.view.facts.find(step.view.self);
    if (own == step.view.facts.end() || !own->second.availability.is_drained()) return out;
    std::ranges::sort(out, {}, [&](const GroupRecord* group) {
        return std::tuple{-std::int64_t{priority_of_volumes(step.view, ids_of(group->volumes))},
                          group->volumes.front().id, group->history};
    });
    return out;
}

// A service must not be stopped for a move whose reason has passed. A node that leaves does not
// return, so its moves stay necessary after its drain.
void GroupHolder::cancel_needless_move(CopyStep& step, GroupRecord& group, Progress& progress) {
    const GroupMove& move = group.move;
    if (!move.active || move.reason == MoveReason::Requested) return;
    progress.tried = step.now;
    progress.stranded = {};
    if (group.phase != GroupPhase::Open || reason_to_move(step, group) ||
        is_leaving(step.view, step.view.self) || SHOAL_MUTANT(FinishNeedlessMove)) {
        return;
    }
    if (move.reason == MoveReason::Shutdown && SHOAL_MUTANT(FinishShutdownMove)) return;
    Mover::abandon(step, group, cancellation_text(move.reason), Cause::Aborted);
}

bool GroupHolder::is_turn_to_move(const CopyStep& step, const GroupRecord& group, MoveReason reason,
                                  Progress& progress) {
    const View& view = step.view;
    if (reason == MoveReason::Stranded) {
        return progress.stranded.has_held(!SHOAL_MUTANT(StayStranded), step.now,
                                          kMoveStrandedAfter);
    }
    const Availability& availability = view.facts.at(view.self).availability;
    // A shutdown has a deadline, and stops the member anyway.
    const bool has_time = availability.departure == Departure::None;
    if (has_time && starting_member(view, view.self, ids_of(group.volumes))) {
        // Without a health check, that member is healthy before it serves.
        progress.members_serve_at = step.now + std::chrono::milliseconds{job::kDefaultTrialMs};
    }
    // A leave can outlast its time limit, and then tries as seldom as a drain.
    const bool is_urgent = !has_time && step.now - kDrainMoveRetry < step.runs_end_at;
    const Duration pause = is_urgent ? kDepartureMoveRetry : kDrainMoveRetry;
    return availability.is_drained() && (!has_time || step.now >= progress.members_serve_at) &&
           (!progress.tried || step.now >= *progress.tried + pause);
}

void GroupHolder::begin_own_move(CopyStep& step, GroupRecord& group, Progress& progress) {
    const auto reason = reason_to_move(step, group);
    const bool is_stranded = reason == MoveReason::Stranded;
    if (!is_stranded) progress.stranded = {};
    if (!reason || is_stranded) progress.tried.reset();  // The next drain waits for no retry.
    if (!reason || !is_turn_to_move(step, group, *reason, progress) ||
        waits_for_other_move(step, group)) {
        return;
    }
    progress.stranded = {};
    const auto target = MoveTargets{step.view}.choose(step.view.self, group);
    if (!target || (is_stranded && !gains_room(step.view, group, *target))) return;
    if (is_stranded) step.log(ids_of(group.volumes), "its service has no room on this node");
    begin_moves(step, group, *target,
                is_stranded ? std::vector<VolumeId>{} : wanted_companions(step, group), *reason);
}

}  // namespace shoal::placement
