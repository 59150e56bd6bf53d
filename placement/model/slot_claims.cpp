#include "placement/model/slot_claims.h"

#include <algorithm>
#include <memory>

namespace shoal::placement {

SlotClaims::Iterator SlotClaims::lower_bound(const Owner& owner) const {
    return Iterator{std::to_address(std::ranges::lower_bound(entries_, owner, {}, &Stored::first))};
}

SlotClaims::Iterator SlotClaims::find(const Owner& owner) const {
    const auto found = lower_bound(owner);
    return found != end() && found->first == owner ? found : end();
}

}  // namespace shoal::placement
