// What a node that is not open still accepts: replicas of global jobs, replicas whose volume it
// holds, and the successors of its own replicas. After the deadline of a drain, it accepts only
// those of global services. The coordinator and the executor each apply these rules.
#pragma once

#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"
#include "placement/rules/rollout.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Follows the name of a node that is not open: "is cordoned".
[[nodiscard]] std::string closed_reason(const NodeFacts& facts);

// Whether the coordinator may award this replica to the node.
[[nodiscard]] bool is_open_for(const View& view, const NodeId& node, const job::Spec& spec,
                               const Need& need);

// Adds a reason not to ask the node if it may get none of these replicas.
void add_closed_reason(const View& view, const NodeId& node, const job::Spec& spec,
                       const std::vector<Need>& missing, std::vector<Reason>& reasons);

// Whether the executor may bid. A request names no replica, so `may_accept` decides in the end.
// `spec` is null if the job is not known yet.
[[nodiscard]] bool may_bid(const Availability& own, const job::Spec* spec, const Ledger& ledger,
                           const VolumeBook& volumes);

[[nodiscard]] bool may_accept(const Availability& own, const NodeId& self, const job::Spec& spec,
                              const AwardedSlot& slot, const VolumeBook& volumes);

// Whether the executor has to stop the replicas of this job although nothing replaces them.
[[nodiscard]] bool is_evicted(const Availability& own, const job::Spec& spec);

// The node that a rebalance has chosen for this replica on `node`, if there is one.
[[nodiscard]] std::optional<NodeId> move_target(const View& view, const NodeId& node,
                                                const Claim& claim);

}  // namespace shoal::placement
