#include "placement/rules/cordon.h"

#include "node/base/mutant.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool succeeds_replica_on(const std::optional<Replaces>& replaces, const NodeId& node) {
    return replaces && has_moved(replaces, node, replaces->epoch);
}

}  // namespace

std::string closed_reason(const NodeFacts& facts) {
    if (facts.availability.departure != Departure::None) {
        return facts.draining ? "is leaving the cluster" : "is shutting down";
    }
    return "is " + std::string{to_string(facts.availability.mode)};
}

bool is_open_for(const View& view, const NodeId& node, const job::Spec& spec, const Need& need) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || spec.global) return true;
    const Availability& availability = facts->second.availability;
    if (availability.is_open()) return true;
    if (availability.evicting) return false;
    // A successor on a drained node would have to move again, so it starts there only as a last
    // resort.
    return need.only == node ||
           (!availability.is_drained() && succeeds_replica_on(need.replaces, node));
}

void add_closed_reason(const View& view, const NodeId& node, const job::Spec& spec,
                       const std::vector<Need>& missing, std::vector<Reason>& reasons) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || facts->second.draining || !view.is_present(node)) return;
    const auto is_accepted = [&](const Need& need) { return is_open_for(view, node, spec, need); };
    if (std::any_of(missing.begin(), missing.end(), is_accepted)) return;
    reasons.push_back({Filter::Draining, 0, 0, closed_reason(facts->second)});
}

bool may_bid(const Availability& own, const job::Spec* spec, const Ledger& ledger,
             const VolumeBook& volumes) {
    if (own.is_open()) return true;
    if (spec == nullptr) return false;
    if (spec->global) return !is_evicted(own, *spec);
    if (own.evicting) return false;
    const auto is_held = [&](const Mount& mount) {
        const auto first = volumes.all().lower_bound(VolumeId{mount.source, 0});
        return mount.kind == MountKind::Volume && first != volumes.all().end() &&
               first->first.name == mount.source;
    };
    const auto& mounts = spec->container.mounts;
    return !ledger.of_job(spec->name).empty() || std::any_of(mounts.begin(), mounts.end(), is_held);
}

bool may_accept(const Availability& own, const NodeId& self, const job::Spec& spec,
                const AwardedSlot& slot, const VolumeBook& volumes) {
    if (own.is_open()) return true;
    if (spec.global) return !is_evicted(own, spec);
    if (own.evicting) return false;
    const auto needed = job::volumes_of(spec.container.mounts, slot.index);
    return succeeds_replica_on(slot.replaces, self) ||
           std::any_of(needed.begin(), needed.end(),
                       [&](const VolumeId& id) { return volumes.find(id) != nullptr; });
}

bool is_evicted(const Availability& own, const job::Spec& spec) {
    if (spec.global) return own.evicting && job::is_batch(spec);
    if (SHOAL_MUTANT(DrainStopsFirst)) return own.is_drained();
    return own.evicting;
}

std::optional<NodeId> move_target(const View& view, const NodeId& node, const Claim& claim) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end()) return std::nullopt;
    const Availability& availability = facts->second.availability;
    const auto& move = availability.move;
    // On a drained node the replica has to move anyway, and may go anywhere.
    if (!move || move->slot != claim.slot || move->epoch != claim.epoch ||
        availability.is_drained()) {
        return std::nullopt;
    }
    const job::Spec* spec = view.spec(claim.slot.job);
    const bool possible = spec != nullptr && is_movable(view, *spec) && view.is_present(node) &&
                          move->to != node && accepts_replicas(view, move->to);
    return possible ? std::optional{move->to} : std::nullopt;
}

}  // namespace shoal::placement
