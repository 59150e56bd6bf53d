// The maintenance state of this node: it applies the operators' settings to the node's facts, and
// runs the drain that precedes a shutdown or a leave. Coordinators and the executor read only the
// resulting facts.
#pragma once

#include "node/base/time.h"
#include "placement/controllers/auto_rebalancer.h"
#include "placement/model/node_facts.h"
#include "placement/model/node_settings.h"
#include "placement/model/view.h"

#include <chrono>

namespace shoal::placement {

class NodeMaintenance {
public:
    // Nothing moves for this long, so that nodes which shut down together exchange no replicas.
    static constexpr Duration kAnnounceFor = std::chrono::seconds{1};
    // A move that has not begun by then is dropped, so it cannot surprise anyone later.
    static constexpr Duration kMoveExpiresAfter = std::chrono::seconds{15};

    // Takes the settings that were stored before this start. Their move has expired.
    void start(Instant now, WallTime wall, NodeSettings stored);
    void apply(Instant now, WallTime wall, NodeSettings settings);

    // Begins to drain the node for at most `limit`, unless such a drain is in progress. With
    // `awaits_volumes`, it lasts until the groups that have to move are gone.
    void depart(Instant now, Duration limit, bool awaits_volumes = false);

    void apply(Instant now, const RebalanceSetting& setting) {
        rebalancer_.configure(now, setting);
    }

    // Call before advance(). An operator's move takes precedence over an automatic one.
    void rebalance(Instant now, RebalanceContext context);

    [[nodiscard]] bool may_rebalance() const { return rebalancer_.may_move(); }

    // Call after every input. Returns true if the facts have to be published again.
    [[nodiscard]] bool advance(Instant now, const View& view);

    [[nodiscard]] Instant wakeup() const;

    [[nodiscard]] NodeFacts applied_to(NodeFacts configured) const;

    [[nodiscard]] bool has_departed() const { return state_.departure == Departure::Finished; }

    // A departure waits for runs for half of its time, and needs the rest to move their volumes.
    [[nodiscard]] Instant runs_end_at() const;

private:
    [[nodiscard]] Departure next_phase(Instant now, const View& view) const;

    NodeSettings settings_{};
    Availability state_{};
    AutoRebalancer rebalancer_{};
    bool changed_ = false;
    bool awaits_volumes_ = false;
    Instant evict_at_ = kNever;
    Instant move_expires_at_ = kNever;
    Instant check_at_ = kNever;  // set while a departure is in progress, like the next two
    Instant moves_from_{};
    Instant depart_by_{};
};

}  // namespace shoal::placement
