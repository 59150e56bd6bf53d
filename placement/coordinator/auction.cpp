#include "placement/coordinator/auction.h"

#include "node/base/rendezvous.h"
#include "placement/rules/cordon.h"
#include "placement/rules/platforms.h"
#include "placement/rules/slots.h"

#include <tuple>

namespace shoal::placement {
namespace {

constexpr std::uint32_t kLateRoundsMax = 8;  // about ten seconds

bool is_transient(const Reason& reason) {
    return reason.filter == Filter::NoAnswer || reason.filter == Filter::Suspect ||
           reason.filter == Filter::NotSettled || reason.filter == Filter::Unwell;
}

}  // namespace

bool is_holder_late(const std::map<NodeId, Verdict>& verdicts, const Need& need,
                    std::uint32_t rounds) {
    const auto may_pass = [](const Reason& reason) {
        return is_transient(reason) || reason.filter == Filter::Disk ||
               (reason.filter == Filter::NoRuntime && reason.detail != kNoRuntime);
    };
    return need.replaces && std::ranges::any_of(verdicts, [&](const auto& item) {
               const auto& [node, verdict] = item;
               return (node == need.replaces->node || rounds < kLateRoundsMax) && !verdict.bids &&
                      std::ranges::all_of(verdict.reasons, may_pass);
           });
}

std::optional<NodeId> home_node(const View& view, const job::Spec& spec, const Need& need) {
    if (!need.replaces && spec.release.starts_here && !spec.global) return spec.release.node;
    if (!need.replaces || need.replaces->kind != ReplaceKind::Moved || spec.global) {
        return std::nullopt;
    }
    const auto facts = view.facts.find(need.replaces->node);
    if (facts == view.facts.end() || is_running_short(facts->second)) return std::nullopt;
    return facts->first;
}

std::string only_there(const View& view, const Pins& pins, Instant now, const job::Spec& spec,
                       const Need& need) {
    if (need.stop_first && need.only) {
        const auto facts = view.facts.find(*need.only);
        const bool can_run = facts == view.facts.end() || has_variant(spec, facts->second);
        return "its replica on " + view.name_of(*need.only) + " is replaced in place" +
               (can_run ? "" : " until 'shoal volume mv' moves its volume");
    }
    const auto why = pins.of(now, spec, need.index).why;
    return why.empty() && need.only ? "the replica moves to " + view.name_of(*need.only) : why;
}

void Auction::wait_for_late_nodes(const std::map<NodeId, Verdict>& verdicts, std::uint32_t rounds) {
    if (rounds >= kLateRoundsMax || job::volumes_of(spec.container.mounts, 0).empty()) return;
    for (const auto& [node, verdict] : verdicts) {
        const bool is_late = verdict.bids ? doubtful.contains(node)
                                          : std::ranges::all_of(verdict.reasons, is_transient);
        if (is_late && view.is_present(node)) late.insert(node);
    }
}

void Auction::limit_preemption(const std::map<NodeId, Verdict>& verdicts, std::uint32_t rounds) {
    constexpr std::uint32_t kRoundsMax = 6;  // about three seconds
    const auto is_slow = [&](const auto& item) {
        const auto& [node, verdict] = item;
        return !verdict.bids && view.is_present(node) &&
               std::ranges::all_of(verdict.reasons, is_transient);
    };
    if (rounds >= kRoundsMax || std::ranges::none_of(verdicts, is_slow)) return;
    std::erase_if(bids, [](const auto& item) { return item.second.harm.has_value(); });
}

bool Auction::is_late_node_better(const Need& need, const NodeId& bidder) const {
    const auto company = [&](const NodeId& node) {
        return std::tuple{gathering.rating(need.index, node).fit, spread.keeps(node),
                          spread.group().crowding(node, spec.name)};
    };
    return std::ranges::any_of(late,
                               [&](const NodeId& node) { return company(node) < company(bidder); });
}

void Auction::raise_prices(const std::map<NodeId, std::uint32_t>& amounts) {
    for (auto& [node, bid] : bids) {
        const auto amount = amounts.find(node);
        if (amount == amounts.end()) continue;
        for (auto& price : bid.prices) {
            price = std::max(price, price + amount->second);  // A bid may name any number.
        }
    }
}

std::optional<NodeId> Auction::best_bidder(const Need& need,
                                           const std::optional<NodeId>& only) const {
    if (need.stop_first && instead != Instead{need.index, need.replaces->epoch}) {
        return std::nullopt;
    }
    const auto home = home_node(view, spec, need);
    // The criteria, from the most important one on. The lowest offer wins.
    const auto offer_of = [&](const NodeId& node, const Bid& bid, std::uint32_t price) {
        const auto rating = only ? Gathering::Rating{} : gathering.rating(need.index, node);
        return std::make_tuple(
            doubtful.contains(node), bid.harm, rating.fit, spread.crowd(node), spread.keeps(node),
            node != home, spread.group().crowding(node, spec.name), rating.is_apart, price,
            ~rendezvous_score(spec.name + std::to_string(need.index), node), node);
    };
    std::optional<decltype(offer_of({}, {}, 0))> best;
    for (const auto& [node, bid] : bids) {
        const auto taken = won_by(node);
        if (taken >= bid.prices.size() || !may_take(node, need, only)) continue;
        if (bid.harm && need.preempts < preempts) continue;
        auto offer = offer_of(node, bid, bid.prices[taken]);
        if (!best || offer < *best) best = std::move(offer);
    }
    if (!best) return std::nullopt;
    const NodeId winner = std::get<NodeId>(*best);
    if (!only && !need.replaces && is_late_node_better(need, winner)) return std::nullopt;
    return winner;
}

void Auction::give(const NodeId& node, const Need& need, Epoch epoch) {
    spread.took(node);
    gathering.add_award(node, spec);
    picks[node].push_back(
        {need.index, epoch, need.replaces, need.stop_first || need.stop_elsewhere});
}

std::size_t Auction::won_by(const NodeId& node) const {
    const auto found = picks.find(node);
    return found == picks.end() ? 0 : found->second.size();
}

bool Auction::may_take(const NodeId& node, const Need& need,
                       const std::optional<NodeId>& only) const {
    if (!view.is_present(node)) return false;  // Lost since it bid.
    if (only ? *only != node : !is_open_for(view, node, spec, need)) return false;
    if (!only && !gathering.rating(need.index, node).exclusion.empty()) return false;
    if (won_by(node) >= kSlotsPerAward) return false;
    // A replica that takes the place of another does not raise their number.
    return need.stop_first || spec.per_node_max == 0 || spread.has(node) < spec.per_node_max;
}

}  // namespace shoal::placement
