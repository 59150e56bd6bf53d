#include "placement/controllers/auto_rebalancer.h"

#include "node/base/mutant.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/rebalance.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kIdleCheckEvery = std::chrono::seconds{2};
constexpr Duration kMoveCheckEvery = std::chrono::milliseconds{500};
// Labels, capacities and pauses change without a change of any job.
constexpr Duration kReplanEvery = std::chrono::seconds{30};
// A check reads all claims, so it is rarer in a large cluster.
constexpr std::size_t kSlotsPerInterval = 1000;

enum class MoveState : std::uint8_t { Obsolete, Failed, Progressing, Idle };

MoveState state_of_move(const View& view, const ReplicaMove& move, Epoch earlier) {
    const job::Spec* spec = view.spec(move.slot.job);
    const auto& claims = view.claims_at(move.slot);
    const auto old = claims.find({view.self, move.epoch});
    if (spec == nullptr || old == claims.end() || !stands(old->second) ||
        !is_of(old->second, *spec) || !automatic_move_obstacle(view, *spec).empty()) {
        return MoveState::Obsolete;
    }
    for (const auto& [owner, claim] : claims) {
        if (owner.first != move.to || claim.epoch <= earlier) continue;
        if (claim.state == ClaimState::Failed) return MoveState::Failed;
        if (is_live(claim.state)) return MoveState::Progressing;
    }
    const Occupancy occupancy{view};
    // While the move waits for room, other replicas can be preempted or placed.
    if (!occupancy.fits_after_tasks(move.to, *spec) ||
        !reduces_crowding(view, spec->name, view.self, move.to)) {
        return MoveState::Obsolete;
    }
    return occupancy.objection(move.to, *spec) ? MoveState::Progressing : MoveState::Idle;
}

}  // namespace

void AutoRebalancer::configure(Instant now, const RebalanceSetting& setting) {
    if (std::exchange(setting_, setting) != setting) check_at_ = now;
}

bool AutoRebalancer::advance(Instant now, const RebalanceContext& context) {
    const View& view = context.view;
    const bool is_active = setting_.is_automatic && view.present_peers != 0;
    if (now < check_at_ && is_active == (check_at_ != kNever)) return false;
    const auto before = move_;
    if (!is_active) open_nodes_.clear();
    may_move_ = is_active && is_quiet(now, view) && context.may_move && !view.excluded;
    if (may_move_) {
        if (move_) follow_move(now, view);
        if (!move_) begin_move(now, context);
    } else {
        move_.reset();
        replan_at_ = {};
    }
    const auto scale = static_cast<Duration::rep>(1 + view.claims.size() / kSlotsPerInterval);
    check_at_ = is_active ? now + (move_ ? kMoveCheckEvery : kIdleCheckEvery) * scale : kNever;
    return move_ != before;
}

bool AutoRebalancer::is_quiet(Instant now, const View& view) {
    std::set<NodeId> open;
    for (const auto& [node, facts] : view.facts) {
        if (accepts_replicas(view, node)) open.insert(node);
    }
    if (open != open_nodes_) open_since_ = now;
    open_nodes_ = std::move(open);
    if (move_ && !open_nodes_.contains(move_->to)) return false;
    if (SHOAL_MUTANT(SpreadAtOnce)) return true;
    const Duration quiet = std::chrono::milliseconds{setting_.quiet_ms};
    const auto is_stable = [&](const auto& item) {
        const PeerView& peer = item.second;
        return peer.standing != Standing::Suspect && peer.standing != Standing::Unreachable &&
               peer.since + quiet <= now;
    };
    return open_since_ + quiet <= now && std::ranges::all_of(view.peers, is_stable);
}

void AutoRebalancer::follow_move(Instant now, const View& view) {
    const MoveState state = state_of_move(view, *move_, epoch_before_move_);
    if (state == MoveState::Progressing) stalled_at_ = now + kStallLimit;
    if (state != MoveState::Obsolete) {
        if (state != MoveState::Failed && now < std::min(stalled_at_, overdue_at_)) return;
        paused_until_[move_->slot.job] =
            SHOAL_MUTANT(RepeatFailedMove) ? now : now + kPauseAfterFailure;
    }
    move_.reset();
    replan_at_ = {};
}

void AutoRebalancer::begin_move(Instant now, const RebalanceContext& context) {
    const auto changes = context.view.changed_jobs.count();
    const bool is_planned = std::exchange(planned_changes_, changes) == changes && now < replan_at_;
    if (is_planned || SHOAL_MUTANT(NeverSpread)) return;
    replan_at_ = now + kReplanEvery;
    std::erase_if(paused_until_, [&](const auto& item) { return item.second <= now; });
    std::set<NodeId> flapping = open_nodes_;
    std::erase_if(flapping, [&](const NodeId& node) { return !context.flaps.damped(now, node); });
    for (const PlannedMove& move : plan_spreading(context.view, context.view.self, flapping)) {
        if (paused_until_.contains(move.slot.job)) continue;
        move_ = ReplicaMove{move.slot, move.epoch, move.to, context.wall};
        epoch_before_move_ = context.view.highest_epoch(move.slot);
        stalled_at_ = now + kStallLimit;
        overdue_at_ = now + kMoveLimit;
        return;
    }
}

}  // namespace shoal::placement
