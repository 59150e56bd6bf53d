#include "chaos/awards.h"

#include "placement/rules/spread.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

// The longest that a coordinator waits for the answer to an award, and then for the claim.
constexpr Duration kClaimTime =
    placement::CoordinatorConfig{}.award_life + placement::CoordinatorConfig{}.claim_wait;

}  // namespace

bool is_award(const agent::SlotDecided& decided) {
    using What = agent::SlotDecided::What;
    return decided.what == What::Awarded || decided.what == What::Replacing;
}

void RecentAwards::note(Instant now, const placement::View& view, const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* e = std::get_if<agent::SlotDecided>(&effect);
        if (e == nullptr || !is_award(*e)) continue;
        awards_[e->slot] = {now, e->node, view.highest_epoch(e->slot)};
    }
}

bool RecentAwards::is_at_limit(Instant now, const placement::View& view, const job::Spec& spec,
                               const NodeId& node) const {
    if (spec.per_node_max == 0) return false;
    const auto awaited = std::count_if(awards_.begin(), awards_.end(), [&](const auto& item) {
        const auto& [slot, award] = item;
        return slot.job == spec.name && award.to == node && now - award.at <= kClaimTime &&
               view.highest_epoch(slot) <= award.above;
    });
    const auto has = placement::Spread{view, spec}.has(node);
    return has + static_cast<std::uint64_t>(awaited) >= spec.per_node_max;
}

}  // namespace shoal::chaos
