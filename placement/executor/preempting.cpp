// The executor makes room for a job with a higher priority. The promise names its victims, and that
// promise on disk is the evidence for stopping them.
#include "node/base/mutant.h"
#include "placement/executor/executor.h"
#include "placement/model/room.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kVictimPoll = std::chrono::milliseconds{100};

}  // namespace

VictimChoice Executor::victims_for(Instant now, const RoomRequest& request) {
    const job::Spec* spec = view_.spec(request.job);
    if (request.preempts == Preemption::None || spec == nullptr) return {};
    std::vector<Occupant> occupants;
    for (const auto& [id, promise] : ledger_.all()) {
        // The room of a replica that is replaced in place stays with its successor.
        const Run& run = *runs_.find(id);
        if (!run.synced || ledger_.has_waiting(id.slot)) continue;
        const WallTime started = run.started.ms == 0 ? run.since : run.started;
        occupants.push_back({id, reserved(promise.spec), promise.draining, started});
    }
    Resources kept;
    for (const KeptRoom& other : line_.kept_before(now, request.job)) {
        kept = sum_of(kept, other.need);
    }
    const Resources taken = sum_of(ledger_.used(), smaller_of(kept, ledger_.free()));
    const Resources lack = reduced_by(sum_of(taken, request.need), ledger_.capacity());
    return choose_victims(view_, *spec, request.preempts, std::move(occupants), lack);
}

// Stops the victims of the promise, and returns true until all of them have ended.
bool Executor::waits_for_victims(Instant now, const ContainerId& id, Effects& out) {
    std::vector<ContainerId> victims;
    for (const Promise* victim : ledger_.victims_of(*ledger_.find(id))) {
        victims.push_back({victim->slot, victim->epoch});
    }
    if (victims.empty()) return false;
    for (const ContainerId& victim : victims) {
        if (!runs_.find(victim)->stopping) stop(now, victim, StopReason::Preempted, out);
    }
    if (SHOAL_MUTANT(StartBesideVictims)) return false;
    auto detail = own_words("waits for " + to_string(victims.front().slot) +
                            ", which has a lower priority, to stop");
    if (runs_.find(id)->detail != detail)
        set_state(now, id, ClaimState::Awarded, std::move(detail), out);
    runs_.change(id).act_at = now + kVictimPoll;
    return true;
}

StatusText Executor::preemption_text(const ContainerId& victim) const {
    const Promise* preemptor = ledger_.preemptor_of(victim);
    return own_words("preempted by " + preemptor->slot.job + ", which has a higher priority",
                     Cause::Preempted);
}

}  // namespace shoal::placement
