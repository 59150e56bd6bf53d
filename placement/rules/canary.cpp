#include "placement/rules/canary.h"

#include "node/base/cause.h"
#include "placement/rules/pins.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <tuple>

namespace shoal::placement {
namespace {

// Whether a present node has a replica of an older template that this node's canary runs beside.
// A replica that is to replace the canary is not one.
bool runs_beside_older(const View& view, const SlotId& slot, Epoch epoch,
                       std::uint64_t template_gen, bool must_be_healthy) {
    const auto& claims = view.claims_at(slot);
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        const Claim& other = item.second;
        const bool runs =
            must_be_healthy ? other.state == ClaimState::Healthy : is_live(other.state);
        return runs && !other.canary && other.template_gen < template_gen &&
               view.is_present(item.first.first) && !has_moved(other.replaces, view.self, epoch);
    });
}

bool is_healthy_canary(const View& view, const job::Spec& spec, const NodeId& node,
                       const Claim& claim) {
    return claim.canary && claim.state == ClaimState::Healthy && is_of(claim, spec) &&
           view.is_present(node);
}

}  // namespace

std::uint32_t canary_count(const job::Spec& spec) {
    return std::min(spec.hold.canary, spec.replicas);
}

std::uint32_t canary_weight(const job::Spec& spec) {
    const std::uint32_t count = canary_count(spec);
    if (count == 0) return 0;
    if (spec.hold.weight != 0) return spec.hold.weight;
    return std::max(1U, 100 * count / (count + spec.replicas));
}

std::uint32_t ready_canaries(const View& view, const job::Spec& spec) {
    const auto is_ready = [&](const auto& item) {
        return is_healthy_canary(view, spec, item.first.first, item.second) &&
               !item.second.watched && item.second.detail_code.cause != Cause::Registering;
    };
    std::uint32_t out = 0;
    for (std::uint32_t index = 0; index < canary_count(spec); ++index) {
        const auto& claims = view.claims_at({spec.name, index});
        if (std::any_of(claims.begin(), claims.end(), is_ready)) ++out;
    }
    return out;
}

std::optional<Need> canary_need(const View& view, const Delays& delays, const Held& old,
                                Instant now, Instant& again) {
    const SlotId& slot = old.claim.slot;
    const job::Spec& spec = *view.spec(slot.job);
    std::optional<Replaces> newest;
    for (const auto& [owner, claim] : view.claims_at(slot)) {
        if (!claim.canary || !is_of(claim, spec)) continue;
        if (is_over(claim, spec)) return std::nullopt;
        const Instant lost = lost_at(view, delays, owner.first, spec);
        if (!is_live(claim.state) || lost <= now) continue;
        again = std::min(again, lost);
        if (!newest || claim.epoch > newest->epoch) newest = Replaces{owner.first, claim.epoch};
    }
    if (!newest) return Need{.index = slot.index, .replaces = Replaces{old.node, old.claim.epoch}};
    if (out_of_place_at(view, spec, newest->node, 0).empty()) return std::nullopt;
    return Need{.index = slot.index, .replaces = newest};
}

bool is_canary(const View& view, const Promise& promise) {
    const job::Spec& placed = promise.spec;
    if (placed.hold.canary == 0) return false;
    const job::Spec* spec = view.spec(placed.name);
    if (spec == nullptr) return false;
    if (spec->template_gen == placed.template_gen && spec->template_hash == placed.template_hash) {
        return spec->hold.canary != 0;
    }
    // Its release was abandoned. If it had been promoted, the old replica would be gone.
    return runs_beside_older(view, promise.slot, promise.epoch, placed.template_gen, false);
}

std::optional<StopReason> canary_stop_reason(const View& view, const Claim& ours) {
    // The award can reach this node before the version of the job that it belongs to.
    if (!ours.canary || ours.template_gen > view.jobs.at(ours.slot.job).gen) return std::nullopt;
    const job::Spec& spec = *view.spec(ours.slot.job);
    const bool is_wanted = is_of(ours, spec) && ours.slot.index < spec.hold.canary &&
                           view.release(spec.name).phase == ReleasePhase::Unproven;
    if (!is_wanted && runs_beside_older(view, ours.slot, ours.epoch, ours.template_gen, true)) {
        return StopReason::Cancelled;
    }
    // After a move or a network partition a slot has two canaries, of which the newer one stays.
    for (const auto& [owner, other] : view.claims_at(ours.slot)) {
        const bool is_newer = std::tie(other.epoch, owner.first) > std::tie(ours.epoch, view.self);
        if (is_newer && is_healthy_canary(view, spec, owner.first, other)) {
            return StopReason::Superseded;
        }
    }
    return std::nullopt;
}

}  // namespace shoal::placement
