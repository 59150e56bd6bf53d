#include "membership/one_way.h"

#include "node/base/mutant.h"

namespace shoal::membership {

OneWayDetector::Action OneWayDetector::spoke(Instant now, const NodeId& node) {
    constexpr std::uint32_t kRoundsMax = 6;
    const auto found = members_.find(node);
    if (found == members_.end() || SHOAL_MUTANT(TrustOneWayMembers)) return Action::None;
    auto& [rounds, next_round] = found->second;
    if (now < next_round) return Action::None;
    next_round = now + std::chrono::seconds{1};
    if (rounds == kRoundsMax) return Action::MarkOneWay;
    // A member that has just returned usually answers a regular probe during the first round.
    return ++rounds == 1 ? Action::None : Action::Challenge;
}

void OneWayDetector::answered(Entry* entry) {
    if (entry == nullptr) return;
    forget(entry->claim->about);
    if (entry->finding == Finding::OneWay) entry->finding = Finding::Silent;
}

bool OneWayDetector::has_failed_challenge(const NodeId& node) const {
    const auto found = members_.find(node);
    return found != members_.end() && found->second.rounds > 2;
}

}  // namespace shoal::membership
