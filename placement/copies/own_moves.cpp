// The moves that a holder begins without a request: for a drain, and for a stranded service.
#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/copies/holder.h"
#include "placement/copies/member_moves.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/room/stranded.h"
#include "placement/rules/standby_choice.h"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kDrainMoveRetry = std::chrono::minutes{1};
// Room can be short for a moment, as during a release. This is also the pause after a failed move.
constexpr Duration kMoveStrandedAfter = std::chrono::seconds{30};

std::int32_t priority_of_group(const View& view, const GroupRecord& group) {
    std::int32_t out = INT32_MIN;
    for (const job::Spec* spec : jobs_mounting(view, ids_of(group.volumes))) {
        out = std::max(out, effective_priority(view, *spec));
    }
    return out;
}

// A node moves one project at a time. But a move can wait for room for minutes, so it must not
// hold up a group with a higher priority.
bool waits_for_other_move(const CopyStep& step, const GroupRecord& group) {
    const View& view = step.view;
    return std::ranges::any_of(step.ledger.groups(), [&](const auto& item) {
        const GroupRecord& other = item.second;
        return other.move.active && view.is_present(other.move.to) &&
               (priority_of_group(view, other) >= priority_of_group(view, group) ||
                SHOAL_MUTANT(MoveInAnyOrder));
    });
}

bool may_move_for_room(const CopyStep& step, const GroupRecord& group) {
    const auto volumes = ids_of(group.volumes);
    return step.may_rebalance && wants_takeover(step.view, volumes) &&
           is_stranded(step.view, volumes, Headroom::Preemptible);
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
        return std::pair{-std::int64_t{priority_of_group(step.view, *group)}, group->history};
    });
    return out;
}

void GroupHolder::move_if_stranded(CopyStep& step, GroupRecord& group, Progress& progress) {
    if (!progress.stranded.has_held(may_move_for_room(step, group), step.now, kMoveStrandedAfter) ||
        waits_for_other_move(step, group) || SHOAL_MUTANT(StayStranded)) {
        return;
    }
    progress.stranded = {};
    const auto target = choose_move_target(step.view, step.view.self, group);
    if (!target) return;
    // A service that only waits for tasks here gains nothing by waiting for those of another node.
    const auto volumes = ids_of(group.volumes);
    if (!is_stranded(step.view, volumes, Headroom::Eventual) &&
        !obstacle_for_group(step.view, *target, volumes, Headroom::Preemptible).empty()) {
        return;
    }
    step.log(volumes, "its service has no room on this node");
    begin_moves(step, group, *target, {}, MoveReason::Stranded);
}

// A service must not be stopped for a move whose reason has passed: it has got room meanwhile, its
// node is no longer drained, or it will start again after the boot.
void GroupHolder::cancel_needless_move(CopyStep& step, GroupRecord& group, Progress& progress) {
    if (group.phase != GroupPhase::Open || SHOAL_MUTANT(FinishNeedlessMove)) return;
    if (progress.reason == MoveReason::Stranded && !may_move_for_room(step, group))
        Mover::abandon(step, group, "the automatic rebalance has cancelled it");
    if (moves_with_drain(step.view, step.view.self, group)) return;
    progress.drain_at = {};  // The next drain does not wait for a retry.
    if (progress.reason == MoveReason::Drain) Mover::abandon(step, group, "the drain has ended");
    if (progress.reason == MoveReason::Shutdown)
        Mover::abandon(step, group, "the shutdown could not wait for it");
}

void GroupHolder::move_if_drained(CopyStep& step, GroupRecord& group, Progress& progress) {
    const View& view = step.view;
    if (!moves_with_drain(view, view.self, group)) return;
    // A shutdown has a deadline, and stops the member anyway.
    const bool has_time = view.facts.at(view.self).availability.departure == Departure::None;
    if (has_time && is_other_member_starting(view, ids_of(group.volumes))) {
        // Without a health check, that member is healthy before it serves.
        const auto serving = step.now + std::chrono::milliseconds{job::kDefaultTrialMs};
        progress.drain_at = std::max(progress.drain_at, serving);
    }
    const bool has_run_ended =
        group.move.cause == Cause::RunInProgress && run_in_group(step, group) == nullptr;
    if (step.now < progress.drain_at && (has_time || !has_run_ended)) return;
    if (waits_for_other_move(step, group) || !view.facts.at(view.self).availability.is_drained())
        return;
    const auto target = choose_move_target(view, view.self, group);
    if (!target) return;
    auto others = volumes_of_same_project(view, group.volumes.front().id);
    std::erase_if(others, [&](const VolumeId& id) {
        const GroupRecord* other = step.ledger.group_with(id);
        return other == nullptr || !moves_with_drain(view, view.self, *other);
    });
    // A node that leaves does not return, so its moves stay necessary.
    const auto departure =
        view.facts.at(view.self).draining ? MoveReason::Other : MoveReason::Shutdown;
    begin_moves(step, group, *target, others, has_time ? MoveReason::Drain : departure);
    progress.drain_at = step.now + kDrainMoveRetry;
    for (const auto& [history, companion] : step.change.groups) {
        progress_[history].drain_at = progress.drain_at;
    }
}

}  // namespace shoal::placement
