#include "placement/coordinator/flaps.h"

namespace shoal::placement {
namespace {

constexpr std::uint32_t kPenalty = 1000;  // for each return
constexpr Duration kHalfLife = std::chrono::seconds{60};
constexpr std::uint32_t kSuppressAbove = 2000;
constexpr std::uint32_t kReuseBelow = 750;

}  // namespace

// Halved for each half-life, and a straight line in between: integers only, so that every node and
// every compiler come to the same.
std::uint32_t Flaps::penalty(Instant now, const Record& record) {
    const auto passed = now - record.at;
    const auto halvings = passed / kHalfLife;
    if (halvings >= 32) return 0;
    const auto left = std::uint64_t{record.penalty} >> static_cast<unsigned>(halvings);
    const auto part = static_cast<std::uint64_t>((passed % kHalfLife).count());
    const auto whole = static_cast<std::uint64_t>(kHalfLife.count());
    return static_cast<std::uint32_t>(left - left * part / (2 * whole));
}

void Flaps::returned(Instant now, const NodeId& node) {
    std::erase_if(records_, [&](const auto& item) { return penalty(now, item.second) == 0; });
    Record& record = records_[node];
    const std::uint32_t sum = penalty(now, record) + kPenalty;
    record = {sum, now, damped(now, node) || sum > kSuppressAbove};
}

bool Flaps::damped(Instant now, const NodeId& node) const {
    const auto found = records_.find(node);
    if (found == records_.end() || !found->second.damped) return false;
    return penalty(now, found->second) >= kReuseBelow;
}

}  // namespace shoal::placement
