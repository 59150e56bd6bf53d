#include "node/agent/epitaph.h"

#include "node/agent/facts.h"
#include "node/base/cause.h"
#include "node/base/wire.h"
#include "placement/rules/run_rules.h"
#include "store/records.h"

#include <string_view>
#include <utility>

namespace shoal::agent {
namespace {

std::vector<store::Fact> done_for_good(const placement::View& view, const NodeId& node) {
    std::vector<store::Fact> out;
    for (const auto& [slot, of_slot] : view.claims) {
        const auto* spec = view.spec(slot.job);
        if (spec == nullptr) continue;
        for (const auto& [owner, claim] : of_slot) {
            if (owner.first != node) continue;
            auto kept = claim;
            // Without a result, its slot would be placed again.
            if (is_live(claim.state) && job::runs_at_most_once(*spec)) {
                kept.state = placement::ClaimState::Failed;
                kept.exit_code = placement::kInterruptedExitCode;
                kept.detail = "its node was forgotten, so its outcome is unknown";
                kept.detail_code = {Cause::OutcomeUnknown};
            }
            if (!placement::is_over(kept, *spec)) continue;
            kept.check_output.clear();
            out.push_back(
                {placement::claim_key(slot, claim.epoch), Blob{placement::encode_claim(kept)}});
        }
    }
    return out;
}

}  // namespace

Burial burial_of(Grave grave, const placement::View& view) {
    const auto done = done_for_good(view, grave.node);
    if (done.empty()) return {grave_key(grave), {}};
    Blob epitaph{wire::encode(done)};
    if (epitaph.size() > store::kValueBytesMax) {
        grave.log_epoch = 0;
        return {grave_key(grave), {}};
    }
    return {grave_key(grave), std::move(epitaph)};
}

std::vector<store::Fact> read_epitaph(const Blob& body) {
    if (body.empty()) return {};
    auto facts = wire::decode<std::vector<store::Fact>>(body.view());
    if (!facts) return {};
    std::erase_if(*facts, [](const store::Fact& fact) {
        return !fact.value || !std::string_view{fact.key}.starts_with(kClaimPrefix);
    });
    return std::move(*facts);
}

}  // namespace shoal::agent
