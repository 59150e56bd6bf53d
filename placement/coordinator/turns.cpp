#include "placement/coordinator/turns.h"

#include "node/base/mutant.h"
#include "placement/coordinator/coordinator.h"
#include "placement/model/image_group.h"
#include "placement/rules/ordered_start.h"
#include "placement/rules/reload_rules.h"
#include "placement/rules/waiting.h"

namespace shoal::placement {
namespace {

constexpr Duration kTurnCheckEvery = std::chrono::milliseconds{500};
constexpr const char* kReleaseFailed = ", whose release has failed";
constexpr const char* kWaitsForTurn = " is not updated yet: it waits for ";
constexpr const char* kUpdatedAndHealthy = " to be updated and healthy";

bool serves_well(const Claim& claim) {
    return claim.state == ClaimState::Healthy && claim.stumbled.empty();
}

// What the claims of another member show.
struct PartnerState {
    bool is_steady = true;   // Every slot is healthy or complete, and none is being replaced.
    bool has_old = false;    // A replica of an earlier template runs.
    bool is_absent = false;  // A replica is on an absent node, and has no replacement.
    bool has_new = false;    // A replica of its template has replaced another one.
};

void add_partner_slot(const View& view, const SlotId& slot, PartnerState& state) {
    bool is_served = false;
    bool has_replica = false;
    for (const auto& [owner, claim] : view.claims_at(slot)) {
        const bool exists =
            is_live(claim.state) || (claim.state == ClaimState::Draining && !is_lingering(claim));
        const bool is_old = view.is_outdated(claim);
        has_replica |= exists;
        state.has_new |= !is_old && claim.replaces.has_value();
        // A numbered member that has replaced a running one is a server, and should not have ended.
        is_served |= claim.state == ClaimState::Complete &&
                     (!claim.replaces || role_in_group(slot.job).empty());
        if (!exists || !view.is_present(owner.first)) continue;
        is_served = true;
        state.has_old |= is_old;
        state.is_steady &= stands(claim) && !claim.watched && !is_reloading(claim);
    }
    state.is_absent |= has_replica && !is_served;
    state.is_steady &= is_served;
}

// What has become of the job's release on the other member; empty unless it has ended badly.
std::string_view bad_end_at(const View& view, const job::Spec& spec, const job::Spec& other) {
    const job::ReleaseInfo& theirs = view.wish(other.name)->release;
    if (other.replicas == 0 || theirs.number < spec.release.number) return {};
    const ReleasePhase phase = view.release(other.name).phase;
    if (phase == ReleasePhase::Failed) return kReleaseFailed;
    if (theirs.restores == 0 && phase != ReleasePhase::RolledBack) return {};
    return ", which was rolled back; roll this job back too, or restart it to update it anyway";
}

// Why `job` waits for the other member; empty if it does not.
std::string_view reason_to_wait(const View& view, const std::string& job, const job::Spec& other) {
    const ReleaseView& release = view.release(other.name);
    if (release.retires) return {};
    PartnerState state;
    for (const WantedSlot& slot : wanted_slots(view, other)) {
        add_partner_slot(view, {other.name, slot.index}, state);
    }
    if (state.is_absent) return ", whose node is absent";
    // Its dependencies may include the job, so waiting for it could never end.
    if (waits_for(view, other)) return {};
    // A replica that keeps crashing is healthy now and then.
    if (release.phase == ReleasePhase::Failed && (state.has_new || !state.is_steady)) {
        return SHOAL_MUTANT(TurnAfterFailure) ? "" : kReleaseFailed;
    }
    // Unless it is numbered, a member that broke without any change may be an unrelated service.
    const bool is_untried =
        release.phase == ReleasePhase::None ? state.has_new : release.phase != ReleasePhase::Proven;
    const bool matters = state.has_old || is_untried || !role_in_group(other.name).empty();
    const bool is_next = state.has_old && other.name < job && !rollout_rules(view, other).held;
    return is_next || (matters && !state.is_steady) ? kUpdatedAndHealthy : "";
}

}  // namespace

std::string failed_partner(const View& view, const job::Spec& spec) {
    const ReleasePhase phase = view.release(spec.name).phase;
    // A restart, a retry and a rollback are new decisions of a user.
    const bool is_open = spec.release.template_gen == spec.template_gen &&
                         spec.release.restores == 0 &&
                         (phase == ReleasePhase::Unproven || phase == ReleasePhase::None);
    if (!is_open || spec.replicas == 0 || view.has_begun(spec) ||
        spec.release.first == spec.release.number)
        return {};
    for (const job::Spec* other : turn_partners(view, spec)) {
        const auto reason = bad_end_at(view, spec, *other);
        if (!reason.empty()) return std::string{other->name}.append(reason);
    }
    return {};
}

std::string awaited_partner(const View& view, const job::Spec& spec) {
    if (auto failed = failed_partner(view, spec); !failed.empty()) return failed;
    for (const job::Spec* other : turn_partners(view, spec)) {
        const auto reason = reason_to_wait(view, spec.name, *other);
        if (!reason.empty()) return std::string{other->name}.append(reason);
    }
    return {};
}

// A replica that is not healthy has nothing to lose, and its update may be the repair.
void Coordinator::hold_back_for_partners(Survey& survey) const {
    if (const auto failed = failed_partner(view_, survey.spec); !failed.empty()) {
        survey.job.staying[0] = kWaitsForTurn + failed;
        survey.again = std::min(survey.again, survey.now + kTurnCheckEvery);
    }
    const bool ignored = SHOAL_MUTANT(IgnoreTurns);
    if (survey.due.empty() || ignored) return;
    auto awaited = awaited_partner(view_, survey.spec);
    for (const job::Spec* other : turn_partners(view_, survey.spec)) {
        const Job* known = jobs_.find(other->name);
        if (awaited.empty() && known != nullptr &&
            !known->unclaimed(survey.now, view_, other->name).empty()) {
            awaited = other->name + kUpdatedAndHealthy;
        }
    }
    if (has_numbered_members(survey.spec) && survey.lacks_volume) {
        awaited = "the other members to run";
    }
    if (awaited.empty()) return;
    std::erase_if(survey.due, [&](const Due& due) {
        const Claim& old = due.old.claim;
        if (!serves_well(old) || !view_.is_outdated(old) || survey.rules.held) return false;
        survey.job.staying[due.index] = kWaitsForTurn + awaited;
        return true;
    });
    survey.again = std::min(survey.again, survey.now + kTurnCheckEvery);
}

}  // namespace shoal::placement
