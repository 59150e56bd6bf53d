// Chooses among the bids of one round, and remembers the slots that each bidder has won so far.
#pragma once

#include "placement/model/messages.h"
#include "placement/rules/rollout.h"
#include "placement/rules/spread.h"

namespace shoal::placement {

inline constexpr std::uint32_t kSlotsPerAward = 64;

// The node on which an updated replica preferably stays, because clients may call its address.
[[nodiscard]] std::optional<NodeId> home_node(const View& view, const job::Spec& spec,
                                              const Need& need);

struct Auction {
    const View& view;
    const job::Spec& spec;
    std::map<NodeId, Bid> bids;
    std::optional<Instead> instead;  // the replica whose place the bids may count on
    Spread spread;
    std::set<NodeId> doubtful{};
    std::map<NodeId, std::vector<AwardedSlot>> picks{};

    void raise_prices(const std::map<NodeId, std::uint32_t>& amounts);
    [[nodiscard]] std::optional<NodeId> best_bidder(const Need& need,
                                                    const std::optional<NodeId>& only) const;
    void give(const NodeId& node, const Need& need, Epoch epoch);
    [[nodiscard]] std::size_t won_by(const NodeId& node) const;
    [[nodiscard]] bool may_take(const NodeId& node, const Need& need,
                                const std::optional<NodeId>& only) const;
};

}  // namespace shoal::placement
