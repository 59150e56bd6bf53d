// A replica is not replaced for a drain or a release while a hook or a batch depends on it.
#include "placement/coordinator/coordinator.h"
#include "placement/rules/dependencies.h"
#include "placement/rules/reload_rules.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// It is well below the five minutes that `up` and the deadline of a release allow by default.
constexpr Duration kReleaseWaitsForRuns = std::chrono::minutes{3};
constexpr Duration kDependentsCheckEvery = std::chrono::milliseconds{500};

// A restart, a retry and a rollback are urgent decisions of a user.
bool is_ordinary_release(const View& view, const job::Spec& spec) {
    return spec.release.template_gen == spec.template_gen && spec.release.restores == 0 &&
           !view.release(spec.name).is_going_back();
}

}  // namespace

void Coordinator::hold_back_for_runs(Survey& survey) const {
    if (survey.due.empty()) return;
    const job::Spec& spec = survey.spec;
    const auto run = running_dependent(view_, {&spec});
    if (!run) return;
    const auto waits = [&](const Due& due) {
        const auto& [node, claim] = due.old;
        const auto facts = view_.facts.find(node);
        if (claim.state != ClaimState::Healthy || !view_.is_present(node) ||
            facts == view_.facts.end()) {
            return false;
        }
        const Availability& availability = facts->second.availability;
        if (availability.departure != Departure::None || availability.evicting) return false;
        if (!view_.is_outdated(claim) || survey.rules.held) return availability.is_drained();
        const bool is_reloaded =
            due.may_stay && decide_reload(view_, spec, due.old) != ReloadDecision::Replace;
        if (is_reloaded || !is_ordinary_release(view_, spec)) return false;
        Instant& since = survey.job.held_for_runs;
        since = std::min(since, survey.now);
        return survey.now - since < kReleaseWaitsForRuns;
    };
    std::erase_if(survey.due, [&](const Due& due) {
        if (!waits(due)) return false;
        survey.job.staying[due.index] = " is not replaced yet: it waits for " + *run + " to finish";
        survey.again = std::min(survey.again, survey.now + kDependentsCheckEvery);
        return true;
    });
}

}  // namespace shoal::placement
