#include "placement/rules/release_rules.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/rules/canary.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/waiting.h"

#include <algorithm>
#include <map>

namespace shoal::placement {
namespace {

// Whether a template after the last good one has used a volume that the good one would open.
bool has_newer_data(const View& view, const job::Spec& fallback, std::uint32_t index) {
    if (SHOAL_MUTANT(BeforeOnNewData)) return false;
    const auto volumes = job::volumes_of(fallback.container.mounts, index);
    return std::any_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
        const auto holder = view.holder(id);
        if (!holder) return false;
        const auto& opened_by = view.volumes.at(id).at(*holder).opened_by;
        const auto found = opened_by.find(fallback.name);
        return found != opened_by.end() && found->second > fallback.template_gen;
    });
}

bool is_same_template(const job::Spec& a, const job::Spec& b) {
    return a.template_gen == b.template_gen && a.template_hash == b.template_hash;
}

// Whether a present node has a claim of the slot for which `is_meant_claim` is true.
bool has_present_claim(const View& view, const SlotId& slot, const auto& is_meant_claim) {
    const auto& claims = view.claims_at(slot);
    return std::any_of(claims.begin(), claims.end(), [&](const auto& item) {
        return view.is_present(item.first.first) && is_meant_claim(item.second);
    });
}

// After a failure or a rollback, a replica of a newer template is stopped at once if it has failed
// itself, or if the good replica that it was to replace still runs.
bool is_withdrawn(const View& view, const Claim& ours) {
    const ReleaseView& release = view.release(ours.slot.job);
    const bool has_failed = release.phase == ReleasePhase::Failed;
    if (!has_failed && !release.is_going_back()) return false;
    const JobView& known = view.jobs.at(ours.slot.job);
    const job::Spec& good = has_failed ? *release.fallback : *known.spec;
    if (ours.template_gen <= good.template_gen || ours.template_gen > known.gen) return false;
    if (has_failed && has_newer_data(view, good, ours.slot.index)) return false;
    if (!ours.stumbled.empty()) return true;
    return !stands(ours) && has_present_claim(view, ours.slot, [&](const Claim& other) {
        return is_live(other.state) && is_of(other, good) &&
               (other.epoch < ours.epoch || stands(other));
    });
}

}  // namespace

RolloutRules rollout_rules(const View& view, const job::Spec& spec) {
    const ReleasePhase phase = view.release(spec.name).phase;
    const bool is_paused = spec.hold.paused && phase != ReleasePhase::Proven;
    RolloutRules out{.pace = pace_of(view, spec),
                     .held = is_paused || phase == ReleasePhase::Failed || spec.hold.canary != 0};
    const Stumbles stumbles = stumbles_of(view, spec, out.pace);
    out.tolerates = stumbles.first.has_value() && !stumbles.too_many;
    out.halted = stumbles.too_many && phase == ReleasePhase::Unproven;
    if (phase == ReleasePhase::Unproven && !is_paused && !out.halted) {
        out.canaries = canary_count(spec);
    }
    return out;
}

bool waits_with_fallback(const View& view, const job::Spec& spec) {
    if (SHOAL_MUTANT(HoleWaitsForHook)) return false;
    if (!view.release(spec.name).fallback || !waits_for(view, spec)) return false;
    // A job that was stopped has no replica to keep up.
    for (const auto& [slot, claims] : view.claims_of_job(spec.name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && view.is_outdated(claim)) return true;
        }
    }
    return std::ranges::any_of(wanted_slots(view, spec), [&](const WantedSlot& slot) {
        return has_stopped_for_volume(view, spec, slot.index);
    });
}

const job::Spec& held_template(const View& view, const job::Spec& spec, std::uint32_t index) {
    const job::Spec* fallback = view.release(spec.name).fallback.get();
    return fallback == nullptr || has_newer_data(view, *fallback, index) ? spec : *fallback;
}

const job::Spec& spec_to_place(const View& view, const std::string& name,
                               const std::vector<Need>& needs) {
    const bool fallback = !needs.empty() && needs.front().fallback;
    return fallback ? *view.release(name).fallback : *view.spec(name);
}

bool is_being_vacated(const View& view, const SlotId& slot) {
    return has_present_claim(
        view, slot, [](const Claim& claim) { return claim.state == ClaimState::Draining; });
}

bool frees_room_late(const View& view, const Claim& claim) {
    const job::Spec* spec = view.spec(claim.slot.job);
    return spec != nullptr && claim.state == ClaimState::Draining &&
           job::set_or(spec->linger_ms, claim.registered.linger_ms) != 0;
}

bool awaits_late_room(const View& view, const std::string& job) {
    const auto frees_room = [&](const Claim& claim) { return frees_room_late(view, claim); };
    return std::ranges::any_of(view.claims_of_job(job), [&](const auto& item) {
        return has_present_claim(view, item.first, frees_room);
    });
}

bool is_stale_template(const View& view, const job::Spec& spec, const job::Spec& awarded,
                       std::uint32_t index) {
    // The coordinator may know of a pause or a failure before this node does.
    if (is_same_template(awarded, held_template(view, spec, index))) return false;
    if (awarded.template_gen < spec.template_gen) return true;
    const ReleaseView& release = view.release(spec.name);
    const bool is_over_now = release.phase == ReleasePhase::Failed || release.is_going_back();
    return is_over_now && awarded.template_gen <= view.jobs.at(spec.name).gen;
}

bool may_replace(const View& view, const Claim& successor, const Claim& old) {
    return !view.is_obsolete(successor) || view.is_outdated(old);
}

bool predecessor_runs(const View& view, const Promise& promise) {
    if (!promise.stop_first || !promise.replaces) return false;
    const auto& claims = view.claims_at(promise.slot);
    const auto old = claims.find({promise.replaces->node, promise.replaces->epoch});
    return old != claims.end() &&
           (is_live(old->second.state) || old->second.state == ClaimState::Draining);
}

std::optional<StopReason> release_stop_reason(const View& view, const Claim& ours) {
    if (is_withdrawn(view, ours) || only_delays_drain(view, ours)) return StopReason::Cancelled;
    // Its predecessor still runs, and the next version replaces that one.
    if (ours.detail_code.cause == Cause::Preparing && view.is_obsolete(ours)) {
        return StopReason::Cancelled;
    }
    if (const auto reason = canary_stop_reason(view, ours)) return reason;
    // Only the coordinator decides when the replica of an absent node counts as lost.
    if (ours.waits_for_stop && ours.replaces && !view.is_present(ours.replaces->node)) {
        return StopReason::Cancelled;
    }
    const bool successor_waits = has_present_claim(view, ours.slot, [&](const Claim& other) {
        return other.waits_for_stop && is_live(other.state) &&
               has_moved(other.replaces, view.self, ours.epoch) && may_replace(view, other, ours);
    });
    if (successor_waits) return StopReason::Replaced;
    return std::nullopt;
}

bool can_hand_over_traffic(const View& view, const Promise& promise) {
    const job::Spec* spec = view.spec(promise.slot.job);
    // The services of a project reach each other on any port, declared or not.
    const bool is_reachable =
        !promise.spec.container.ports.empty() || !job::project_of(promise.slot.job).empty();
    if (spec == nullptr || !is_reachable) return false;
    for (const auto& [slot, claims] : view.claims_of_job(spec->name)) {
        for (const auto& [owner, claim] : claims) {
            const bool is_ours =
                owner.first == view.self && slot == promise.slot && claim.epoch == promise.epoch;
            const bool serves = claim.state == ClaimState::Healthy && view.is_present(owner.first);
            if (!is_ours && serves && may_have(*spec, slot.index, owner.first)) return true;
        }
    }
    return false;
}

void mark_opened(const View& view, const job::Spec& running, VolumeRecord& record) {
    const auto known = view.jobs.find(running.name);
    if (known == view.jobs.end()) return;
    const job::Spec* fallback = known->second.release.fallback.get();
    // The award can reach this node before the version of the job that it belongs to.
    const std::uint64_t good = fallback == nullptr ? known->second.gen : fallback->template_gen;
    if (running.template_gen > good) {
        // Entries of jobs whose release has ended mean nothing any more.
        std::erase_if(record.opened_by,
                      [&](const auto& entry) { return !view.release(entry.first).fallback; });
        record.opened_by[running.name] = running.template_gen;
    } else if (fallback == nullptr) {
        record.opened_by.erase(running.name);
    }
}

}  // namespace shoal::placement
