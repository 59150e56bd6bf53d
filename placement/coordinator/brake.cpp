#include "placement/coordinator/brake.h"

#include <algorithm>

namespace shoal::placement {
namespace {

constexpr std::size_t kMembersMin = 10;  // smaller clusters cannot wait: each node is much of them
constexpr std::size_t kLostMin = 3;
constexpr std::size_t kLostShare = 5;  // one in so many
constexpr Duration kWindow = std::chrono::seconds{60};
constexpr Duration kPatience = std::chrono::minutes{10};  // since the last loss
constexpr Duration kTurn = std::chrono::minutes{1};
constexpr Duration kSettle = std::chrono::seconds{5};  // until everybody knows who is lost
constexpr std::size_t kSlotShare = 20;                 // one in so many is replaced each turn

}  // namespace

std::size_t Brake::each_turn(std::size_t slots) {
    return std::max<std::size_t>(1, slots / kSlotShare);
}

std::size_t Brake::lost_lately(Instant now) const {
    return static_cast<std::size_t>(std::count_if(
        lost_.begin(), lost_.end(), [&](const auto& one) { return now - one.second < kWindow; }));
}

void Brake::lost(Instant now, const NodeId& node, std::size_t members) {
    if (!lost_.try_emplace(node, now).second) return;
    if (holds(now)) {
        // A node that comes and goes counts once, or the brake would hold for as long as it does
        // so.
        if (together_.insert(node).second) last_loss_ = now;
        end_turn(now);
        return;
    }
    together_.clear();
    const auto many = std::max(kLostMin, (members + kLostShare - 1) / kLostShare);
    if (members < kMembersMin || lost_lately(now) < many) return;
    for (const auto& [one, at] : lost_) {
        if (now - at < kWindow) together_.insert(one);
    }
    members_ = members;
    last_loss_ = now;
    turns_from_ = now + kSettle;
    turns_before_ = 0;
}

void Brake::lost_before(Instant now, const NodeId& node) {
    if (lost_.try_emplace(node, now - kWindow).second) end_turn(now);
}

void Brake::found(Instant now, const NodeId& node) {
    if (lost_.erase(node) == 0) return;
    end_turn(now);
    const auto away = std::count_if(together_.begin(), together_.end(),
                                    [&](const NodeId& one) { return lost_.contains(one); });
    if (static_cast<std::size_t>(away) * 2 <= together_.size()) together_.clear();
}

void Brake::end_turn(Instant now) {
    if (now >= turns_from_) {
        const auto begun = (now - turns_from_) / kTurn + 1;
        turns_before_ += static_cast<std::size_t>(begun);
        turns_from_ += kTurn * begun;
    }
    turns_from_ = std::max(turns_from_, now + kSettle);
}

bool Brake::holds(Instant now) const {
    return !together_.empty() && now < last_loss_ + kPatience;
}

bool Brake::in_turn(Instant now, std::size_t place, std::size_t slots) const {
    if (now < turns_from_) return false;
    const auto turn = turns_before_ + static_cast<std::size_t>((now - turns_from_) / kTurn);
    const auto each = each_turn(slots);
    const auto first = turn * each % slots;
    return (place + slots - first) % slots < each;
}

Instant Brake::next_turn(Instant now) const {
    const auto next =
        now < turns_from_ ? turns_from_ : turns_from_ + kTurn * ((now - turns_from_) / kTurn + 1);
    return std::min(next, last_loss_ + kPatience);
}

std::string Brake::why(std::size_t slots) const {
    return std::to_string(together_.size()) + " of " + std::to_string(members_) +
           " nodes were lost within a minute, so replacements are slowed to " +
           std::to_string(each_turn(slots)) + " of " + std::to_string(slots) + " a minute";
}

}  // namespace shoal::placement
