#include "store/schedule.h"

#include <algorithm>

namespace shoal::store {
namespace {

constexpr std::size_t kSoonMax = 4;
constexpr std::uint64_t kSoonSpread = 200'000;  // microseconds
constexpr std::uint64_t kInTurnEvery = 8;       // rounds

}  // namespace

void Schedule::start_rounds(Instant now, Random& random) {
    if (round_at_ != kNever) return;
    const auto base = static_cast<std::uint64_t>(interval_.count());
    const auto wait = base * 4 / 5 + random.below(base * 2 / 5 + 1);
    round_at_ = now + Duration{static_cast<Duration::rep>(wait)};
}

void Schedule::add_soon(Instant now, const NodeId& peer, Random& random) {
    if (soon_.size() >= kSoonMax && !soon_.contains(peer)) return;
    const auto jitter = random.below(kSoonSpread);
    soon_.try_emplace(peer, now + Duration{static_cast<Duration::rep>(jitter)});
}

// In a tree, most rounds use the connection to a child. The others visit all members in turn,
// because a deleted key is forgotten only when each of them is known to have the deletion.
NodeId Schedule::choose_peer(const Overlay& overlay, Random& random) {
    const auto& all = overlay.present();
    if (!overlay.is_tree()) return all[random.below(all.size())];
    if (++rounds_in_tree_ % kInTurnEvery != 0)
        return overlay.children()[random.below(overlay.children().size())];
    const auto next = std::upper_bound(all.begin(), all.end(), last_in_turn_);
    last_in_turn_ = next == all.end() ? all.front() : *next;
    return last_in_turn_;
}

std::vector<NodeId> Schedule::take_due(Instant now, const Overlay& overlay, Random& random) {
    std::vector<NodeId> out;
    std::erase_if(soon_, [&](const auto& one) {
        if (one.second <= now) out.push_back(one.first);
        return one.second <= now;
    });
    if (round_at_ > now) return out;
    round_at_ = kNever;
    if (overlay.present().empty()) return out;
    start_rounds(now, random);
    out.push_back(choose_peer(overlay, random));
    return out;
}

Instant Schedule::wakeup() const {
    Instant next = round_at_;
    for (const auto& [peer, at] : soon_) {
        next = std::min(next, at);
    }
    return next;
}

}  // namespace shoal::store
