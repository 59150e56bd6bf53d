#include "placement/model/slot_claims.h"

#include <algorithm>

namespace shoal::placement {

std::ptrdiff_t SlotClaims::position(const Owner& owner) const {
    const auto is_before = [&](const auto& entry) { return entry.first < owner; };
    return std::partition_point(entries_.begin(), entries_.end(), is_before) - entries_.begin();
}

SlotClaims::Iterator SlotClaims::lower_bound(const Owner& owner) const {
    return Iterator{entries_.data() + position(owner)};
}

SlotClaims::Iterator SlotClaims::find(const Owner& owner) const {
    const auto found = lower_bound(owner);
    return found != end() && found->first == owner ? found : end();
}

void SlotClaims::set(const Owner& owner, Shared<Claim> claim) {
    const auto at = entries_.begin() + position(owner);
    if (at != entries_.end() && at->first == owner) {
        at->second = std::move(claim);
    } else {
        entries_.emplace(at, owner, std::move(claim));
    }
}

void SlotClaims::erase(const Owner& owner) {
    if (contains(owner)) entries_.erase(entries_.begin() + position(owner));
}

}  // namespace shoal::placement
