// Spreads replicas again after a node has returned or joined (docs/decisions/maintenance.md).
//
// Each node offers at most one of its own replicas at a time. The offer is a move in its facts,
// which coordinators carry out like one of `shoal rebalance`. Nothing is stored.
#pragma once

#include "node/base/time.h"
#include "placement/coordinator/flaps.h"
#include "placement/model/rebalance_setting.h"
#include "placement/model/view.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace shoal::placement {

struct RebalanceContext {
    const View& view;
    const Flaps& flaps;
    WallTime wall{};
    bool may_move = false;  // The node is settled, and has no move of an operator.
};

class AutoRebalancer {
public:
    // A move fails if the target has room and starts nothing for this long.
    static constexpr Duration kStallLimit = std::chrono::seconds{30};
    // It also fails after this long, if it still waits for batch tasks or for a healthy replica.
    static constexpr Duration kMoveLimit = std::chrono::minutes{15};
    static constexpr Duration kPauseAfterFailure = std::chrono::minutes{10};

    void configure(Instant now, const RebalanceSetting& setting);

    // Call after every input. Returns true if move() has changed.
    [[nodiscard]] bool advance(Instant now, const RebalanceContext& context);

    [[nodiscard]] Instant wakeup() const { return check_at_; }

    [[nodiscard]] const std::optional<ReplicaMove>& move() const { return move_; }

    // Whether the setting is on, and the cluster has been stable for the quiet time.
    [[nodiscard]] bool may_move() const { return may_move_; }

private:
    [[nodiscard]] bool is_quiet(Instant now, const View& view);
    void follow_move(Instant now, const View& view);
    void begin_move(Instant now, const RebalanceContext& context);

    RebalanceSetting setting_{};
    Instant check_at_ = kNever;
    bool may_move_ = false;
    std::set<NodeId> open_nodes_;
    Instant open_since_{};  // when `open_nodes_` last changed
    // The view's position at the last plan, and the time after which an equal view is planned too.
    std::uint64_t planned_changes_ = 0;
    Instant replan_at_{};
    std::optional<ReplicaMove> move_{};
    Epoch epoch_before_move_ = 0;  // The claims of earlier attempts say nothing about this move.
    Instant stalled_at_{};
    Instant overdue_at_{};
    std::map<std::string, Instant> paused_until_;  // the jobs whose move has failed
};

}  // namespace shoal::placement
