// Chooses among the bids of one round, and remembers the slots that each bidder has won so far.
#pragma once

#include "placement/coordinator/gathering.h"
#include "placement/model/messages.h"
#include "placement/rules/rollout.h"
#include "placement/rules/spread.h"

namespace shoal::placement {

inline constexpr std::uint32_t kSlotsPerAward = 64;

// The node on which an updated or imported replica preferably stays, because clients may call its
// address.
[[nodiscard]] std::optional<NodeId> home_node(const View& view, const job::Spec& spec,
                                              const Need& need);

// Whether a node that may well have room was not ready to bid. The node of the replica to replace
// always counts, and other nodes count in the first `rounds`.
[[nodiscard]] bool is_holder_late(const std::map<NodeId, Verdict>& verdicts, const Need& need,
                                  std::uint32_t rounds);

// Why other nodes are not asked for a replica that only one node can take.
[[nodiscard]] std::string only_there(const View& view, const Pins& pins, Instant now,
                                     const job::Spec& spec, const Need& need);

struct Auction {
    const View& view;
    const job::Spec& spec;
    std::map<NodeId, Bid> bids;
    std::optional<Instead> instead;  // the replica whose place the bids may count on
    Spread spread;
    Gathering& gathering;
    std::set<NodeId> doubtful{};
    std::map<NodeId, std::vector<AwardedSlot>> picks{};
    std::set<NodeId> late{};                 // These nodes may well bid in a moment.
    Preemption preempts = Preemption::None;  // what the bids were allowed to count on

    // A volume keeps a replica on its first node for good. So a new one is not placed beside
    // another member, or without room for its connected jobs, while a better node is only slow, for
    // about ten seconds.
    void wait_for_late_nodes(const std::map<NodeId, Verdict>& verdicts, std::uint32_t rounds);
    // Nothing is stopped in the first seconds while a node that may have free room is only slow.
    void limit_preemption(const std::map<NodeId, Verdict>& verdicts, std::uint32_t rounds);
    [[nodiscard]] bool is_late_node_better(const Need& need, const NodeId& bidder) const;
    void raise_prices(const std::map<NodeId, std::uint32_t>& amounts);
    [[nodiscard]] std::optional<NodeId> best_bidder(const Need& need,
                                                    const std::optional<NodeId>& only) const;
    void give(const NodeId& node, const Need& need, Epoch epoch);
    [[nodiscard]] std::size_t won_by(const NodeId& node) const;
    [[nodiscard]] bool may_take(const NodeId& node, const Need& need,
                                const std::optional<NodeId>& only) const;
};

}  // namespace shoal::placement
