#include "placement/rules/ordered_start.h"

#include "node/base/mutant.h"

#include <algorithm>

namespace shoal::placement {

std::uint32_t count_placed_slots(const View& view, const job::Spec& spec, std::uint32_t known) {
    if (!spec.ordered_start || SHOAL_MUTANT(OrderReplacements)) return 0;
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        const bool is_placed = std::ranges::any_of(
            claims, [](const auto& item) { return item.second.state != ClaimState::Draining; });
        if (is_placed && slot.index < spec.replicas) known = std::max(known, slot.index + 1);
    }
    return std::min(known, spec.replicas);
}

std::optional<std::uint32_t> first_unready_slot(const View& view, const job::Spec& spec) {
    if (!spec.ordered_start || spec.global || SHOAL_MUTANT(IgnoreOrderedStart)) return std::nullopt;
    const auto is_ready = [&](const auto& item) {
        const Claim& claim = item.second;
        return claim.state == ClaimState::Complete ||
               (claim.state == ClaimState::Healthy && view.is_present(item.first.first));
    };
    for (std::uint32_t index = 0; index < spec.replicas; ++index) {
        if (std::ranges::none_of(view.claims_at({spec.name, index}), is_ready)) return index;
    }
    return std::nullopt;
}

bool has_numbered_members(const job::Spec& spec) {
    return spec.ordered_start || spec.container.process.hostname.ends_with("{{.Replica.Index}}");
}

}  // namespace shoal::placement
