// The plans of `shoal rebalance` and of the automatic rebalance, as pure functions of the view.
//
// It has the criteria of placement. First, no node keeps two replicas of a job, and then of an
// image group, more than another node that could run one. Then replicas go from the fullest node to
// those that are less than half reserved, for as long as that narrows the gap. Each step improves
// one criterion and keeps those before it. So the planning ends, and a second plan is empty.
#pragma once

#include "placement/model/view.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

struct PlannedMove {
    SlotId slot{};
    Epoch epoch = 0;
    NodeId from{};
    NodeId to{};
    friend bool operator==(const PlannedMove&, const PlannedMove&) = default;
};

struct RebalancePlan {
    std::vector<PlannedMove> moves{};  // in the order in which they are to happen
    bool truncated = false;            // the planning stopped at its limit of steps
};

// Why a rebalance never moves the job's replicas, as in "has a volume". Empty if it may move them.
[[nodiscard]] std::string rebalance_obstacle(const View& view, const job::Spec& spec);

// Moves only replicas of `jobs`, or of all jobs if that is empty. A job stays as it is unless all
// its replicas are healthy and up to date. Only open nodes give and receive replicas.
[[nodiscard]] RebalancePlan plan_rebalance(const View& view,
                                           const std::set<std::string>& jobs = {});

// Why the job's replicas are not moved unless an operator asks: a move could lose requests or data.
[[nodiscard]] std::string automatic_move_obstacle(const View& view, const job::Spec& spec);

// Whether a replica of the job on `from` would have less company of its job or image group on `to`.
[[nodiscard]] bool reduces_crowding(const View& view, const std::string& job, const NodeId& from,
                                    const NodeId& to);

// The moves that `source` may begin now without an operator. Each of them reduces crowding by
// itself, and of one job or image group only one replica in the cluster moves at a time. Load is
// not levelled, and the room of batch tasks counts as free.
[[nodiscard]] std::vector<PlannedMove> plan_spreading(const View& view, const NodeId& source,
                                                      std::set<NodeId> shunned = {});

}  // namespace shoal::placement
