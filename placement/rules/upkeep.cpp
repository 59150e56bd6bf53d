#include "placement/rules/upkeep.h"

#include "node/base/mutant.h"
#include "placement/model/copy_index.h"
#include "placement/rules/pace.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/waiting.h"

#include <algorithm>

namespace shoal::placement {
namespace {

bool was_ready(const Claim& claim) {
    return claim.state == ClaimState::Healthy || claim.health == Health::NotReady;
}

bool versions_may_overlap(const job::Spec& spec, const job::Spec& good, std::uint32_t index) {
    return !update_pace(spec).stop_first && !update_pace(good).stop_first &&
           job::volumes_of(good.container.mounts, index).empty();
}

// A node that has left, or whose drain has reached its deadline, no longer has the claim.
bool has_lost_predecessor(const View& view, const Claim& claim) {
    if (!claim.replaces) return false;
    return !view.is_present(claim.replaces->node) || is_being_drained(view, claim.replaces->node);
}

bool was_displaced_since(const View& view, const VolumeId& id, WallTime time) {
    const auto holder = view.holder(id);
    if (!holder) return false;
    const VolumeRecord& record = view.volumes.at(id).at(*holder);
    // The former holder's record counts too, because the new one's can arrive after the volume's.
    return (record.promoted && record.since >= time) ||
           std::ranges::any_of(copy_index(view).groups_of(id),
                               [&](const auto& group) { return group->move.sealed >= time; });
}

}  // namespace

bool has_stopped_for_volume(const View& view, const job::Spec& spec, std::uint32_t index) {
    const WallTime released = spec.release.at;
    return released != WallTime{} &&
           std::ranges::any_of(job::volumes_of(spec.container.mounts, index), [&](const auto& id) {
               return was_displaced_since(view, id, released);
           });
}

bool is_after_last_good(const View& view, const std::string& job, std::uint64_t template_gen) {
    const auto& good = view.release(job).fallback;
    return good && template_gen > good->template_gen;
}

bool writes_to_volume(const job::Spec& spec) {
    return std::ranges::any_of(spec.container.mounts, [](const Mount& mount) {
        return mount.kind == MountKind::Volume && !mount.read_only;
    });
}

bool has_been_healthy(const View& view, const job::Spec& spec) {
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_of(claim, spec) && was_ready(claim)) return true;
        }
    }
    return false;
}

bool is_untried(const View& view, const Claim& claim) {
    return !was_ready(claim) && is_after_last_good(view, claim.slot.job, claim.template_gen);
}

bool is_being_drained(const View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    return facts != view.facts.end() && facts->second.availability.is_drained();
}

bool needs_upkeep(const View& view, const job::Spec& spec) {
    if (SHOAL_MUTANT(HoleWaitsForHook)) return false;
    return view.release(spec.name).fallback && !spec.global && !has_been_healthy(view, spec);
}

bool is_kept_up(const View& view, const job::Spec& spec, std::uint32_t index) {
    const job::Spec& good = held_template(view, spec, index);
    if (&good == &spec) return false;
    const bool has_volumes = !job::volumes_of(good.container.mounts, index).empty();
    bool had_replica = has_stopped_for_volume(view, spec, index) && waits_for(view, spec);
    for (const auto& [owner, claim] : view.claims_at({spec.name, index})) {
        // If the last good version no longer starts, it must not hold up the new one.
        if (claim.state == ClaimState::Failed && !claim.of_node && is_of(claim, good)) return false;
        if (!is_live(claim.state)) continue;
        const bool is_new = is_untried(view, claim);
        const bool is_in_the_way = has_volumes || view.is_present(owner.first);
        if (is_new && is_in_the_way && !versions_may_overlap(spec, good, index)) return false;
        had_replica = had_replica || !is_new || has_lost_predecessor(view, claim);
    }
    return had_replica;
}

bool only_delays_drain(const View& view, const Claim& ours) {
    if (ours.canary || !is_untried(view, ours) || !is_being_drained(view, view.self)) return false;
    // A volume would bring the replica back to this node.
    const auto& mounts = view.spec(ours.slot.job)->container.mounts;
    if (!ours.stumbled.empty() || !job::volumes_of(mounts, ours.slot.index).empty()) return false;
    const auto& claims = view.claims_at(ours.slot);
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        const NodeId& node = item.first.first;
        return node != view.self && view.is_present(node) && stands(item.second);
    });
}

bool runs_beside(const View& view, const job::Spec& awarded, const AwardedSlot& wanted,
                 const Claim& other) {
    const auto& good = view.release(awarded.name).fallback;
    if (!good || !versions_may_overlap(*view.spec(awarded.name), *good, wanted.index)) return false;
    if (awarded.template_gen == good->template_gen) return is_untried(view, other);
    return wanted.replaces && is_of(other, *good);
}

}  // namespace shoal::placement
