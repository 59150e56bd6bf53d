#include "placement/copies/mover.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/moves/wanted_moves.h"

namespace shoal::placement {
namespace {

constexpr Duration kMoveStallMax = std::chrono::seconds{60};
constexpr Duration kMoveStopMax = std::chrono::minutes{15};
constexpr Duration kMoveRoomMax = std::chrono::minutes{10};
// The claims of a removed job outlast it for a moment, and look like those of a service.
constexpr Duration kEstimateSettlesIn = std::chrono::seconds{2};
constexpr std::uint64_t kMoveRoundsMax = 5;
constexpr std::uint32_t kQuickRoundMs = 2'000;
// Files that are being written are read again in every round, so such a pause does not get shorter.
constexpr std::uint32_t kLongPauseMs = 1'000;

// A batch or a hook that mounts a volume of the group, and so prevents its move; or null.
const Promise* run_in_group(const CopyStep& step, const GroupRecord& group) {
    if (step.now >= step.runs_end_at && !SHOAL_MUTANT(AwaitRunsAtShutdown)) return nullptr;
    for (const GroupVolume& volume : group.volumes) {
        for (const Promise* promise : step.executor.ledger().with_volume(volume.id)) {
            if (job::is_batch(promise->spec) || job::is_hook(promise->spec)) return promise;
        }
    }
    return nullptr;
}

// During maintenance a move waits for the runs that need its replicas. One that the maintenance
// needs also waits for those that mount its volumes, because no command is there to repeat it.
bool waits_for_run(const CopyStep& step, const GroupRecord& group) {
    const View& view = step.view;
    return (wanted_move(view, view.self, group) && run_in_group(step, group) != nullptr) ||
           (waits_for_runs(view, view.self) &&
            running_dependent(view, jobs_mounting(view, ids_of(group.volumes))));
}

// A node that leaves waits for room only while it has time, and while room can come.
bool lacks_grant(const CopyStep& step, const GroupRecord& group, const CopyRecord& copy) {
    const View& view = step.view;
    if (is_room_granted(view, group, copy)) return false;
    return !is_leaving(view, view.self) ||
           (step.now < step.runs_end_at &&
            obstacle_for_group(view, group.move.to, ids_of(group.volumes)).empty());
}

// Why the target cannot run the replicas, even after a wait; empty if it can.
std::string target_obstacle(const View& view, const GroupRecord& group, bool needs_room) {
    const auto volumes = ids_of(group.volumes);
    return needs_room ? obstacle_for_group(view, group.move.to, volumes)
                      : obstacle_besides_room(view, group.move.to, volumes);
}

bool have_latest_round(const View& view, const std::vector<GroupRecord>& groups) {
    return std::ranges::all_of(groups, [&](const GroupRecord& group) {
        const CopyRecord* copy = copy_index(view).standby_at(group.move.to, group);
        return copy != nullptr && copy->round == group.round;
    });
}

}  // namespace

void Mover::begin(CopyStep& step, GroupRecord& group, const NodeId& target, const Batch& batch,
                  MoveReason reason) {
    *this = {};
    batch_ = batch;
    group.move = {.from = step.view.self,
                  .to = target,
                  .first_round = ++group.round,
                  .active = true,
                  .reason = reason};
    step.log(ids_of(group.volumes), "a move to " + step.view.name_of(target) + " has begun");
}

void Mover::abandon(CopyStep& step, GroupRecord& group, const std::string& reason) {
    abandon(step, group, reason, Cause::Other);
}

void Mover::abandon(CopyStep& step, GroupRecord& group, const std::string& reason, Cause cause) {
    if (!group.move.active) return;
    group.phase = GroupPhase::Open;
    group.move.active = false;
    group.move.error = reason;
    group.move.cause = cause;
    step.log(ids_of(group.volumes),
             "the move to " + step.view.name_of(group.move.to) + " has failed: " + reason);
}

void Mover::advance(CopyStep& step, GroupRecord& group, const Companions& companions) {
    const bool is_sealed = group.phase == GroupPhase::Sealed;
    if (!step.view.is_present(group.move.to)) {
        if (is_sealed && SHOAL_MUTANT(StaySealed)) return;
        return abandon(step, group, step.view.name_of(group.move.to) + " is not reachable");
    }
    const CopyRecord* copy = copy_index(step.view).standby_at(group.move.to, group);
    if (copy != nullptr && copy->attempt == group.round && !copy->error.empty()) {
        return abandon(step, group, copy->error);
    }
    if (is_sealed) return finish(step, group, copy);
    prepare(step, group, copy, companions);
}

void Mover::prepare(CopyStep& step, GroupRecord& group, const CopyRecord* copy,
                    const Companions& companions) {
    if (copy == nullptr || copy->round != group.round) {
        // A round that makes no progress fails by itself.
        const bool is_fetching =
            copy != nullptr && copy->attempt > copy->round && copy->error.empty();
        if (stalled_.has_held(!is_fetching, step.now, kMoveStallMax)) {
            abandon(step, group, "the target did not begin to copy");
        }
        return;
    }
    stalled_ = {};
    if (!caught_up_ && copy->took_ms >= kQuickRoundMs && copy->pause_ms < kLongPauseMs &&
        group.round + 1 < group.move.first_round + kMoveRoundsMax) {
        ++group.round;
        return;
    }
    caught_up_ = true;
    const View& view = step.view;
    const auto obstacle = target_obstacle(view, group, !is_leaving(view, view.self));
    if (obstructed_.has_held(!obstacle.empty(), step.now, kEstimateSettlesIn))
        return abandon(step, group, view.name_of(group.move.to) + " " + obstacle);
    const bool awaits_room = !obstacle.empty() || lacks_grant(step, group, *copy);
    if (ungranted_.has_held(awaits_room, step.now, kMoveRoomMax)) {
        return abandon(step, group,
                       view.name_of(group.move.to) + " has had no room for 10 minutes");
    }
    if (!companions.have_caught_up || waits_for_run(step, group) || awaits_room) {
        // The wait can take hours, in which the target and the standbys must not fall behind.
        if (!waiting_.has_held(true, step.now, round_interval(group.options, copy->pause_ms)))
            return;
        waiting_ = {};
        ++group.round;
        return;
    }
    if (!have_latest_round(view, companions.groups)) return;
    if (const Promise* run = run_in_group(step, group)) {
        return abandon(step, group, run->slot.job + " is running, and would be interrupted",
                       Cause::RunInProgress);
    }
    group.phase = GroupPhase::Sealed;
    group.move.sealed = step.wall;
}

void Mover::finish(CopyStep& step, GroupRecord& group, const CopyRecord* copy) {
    if (step.may_be_mounted(ids_of(group.volumes)) && !SHOAL_MUTANT(RunWhileSealed)) {
        last_round_ = 0;
        if (stalled_.has_held(true, step.now, kMoveStopMax)) {
            abandon(step, group, "the replicas did not stop");
        }
        return;
    }
    if (last_round_ == 0) {
        group.round += SHOAL_MUTANT(SkipLastRound) ? 0U : 1U;
        last_round_ = group.round;
        stalled_ = {};
        return;
    }
    if (copy != nullptr && copy->round == last_round_) {
        if (!is_room_granted(step.view, group, *copy) && !is_leaving(step.view, step.view.self)) {
            return abandon(
                step, group,
                step.view.name_of(group.move.to) + " needs its room for another service");
        }
        group.phase = GroupPhase::Transferred;
        return;
    }
    const std::chrono::milliseconds previous_round{copy == nullptr ? 0 : copy->took_ms};
    if (stalled_.has_held(true, step.now, kMoveStallMax + previous_round * 2)) {
        abandon(step, group, "the last round did not finish in time");
    }
}

}  // namespace shoal::placement
