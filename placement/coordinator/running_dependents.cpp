#include "placement/coordinator/running_dependents.h"

#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/reload_rules.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// It is well below the five minutes that `up` and the deadline of a release allow by default.
constexpr Duration kReleaseWaitsForRuns = std::chrono::minutes{3};

// A restart, a retry and a rollback are urgent decisions of a user.
bool is_ordinary_release(const View& view, const job::Spec& spec) {
    return spec.release.template_gen == spec.template_gen && spec.release.restores == 0 &&
           !view.release(spec.name).is_going_back();
}

}  // namespace

std::string awaited_dependent(const View& view, const Replacing& job, const Due& due) {
    const auto& [node, claim] = due.old;
    const auto facts = view.facts.find(node);
    if (claim.state != ClaimState::Healthy || !view.is_present(node) || facts == view.facts.end())
        return {};
    const Availability& availability = facts->second.availability;
    if (availability.departure != Departure::None || availability.evicting) return {};
    auto run = running_dependent(view, {&job.spec}).value_or("");
    if (run.empty()) return {};
    if (!view.is_outdated(claim) || job.is_held) return availability.is_drained() ? run : "";
    const bool is_reloaded =
        due.may_stay && decide_reload(view, job.spec, due.old) != ReloadDecision::Replace;
    if (is_reloaded || !is_ordinary_release(view, job.spec)) return {};
    job.waits_since = std::min(job.waits_since, job.now);
    return job.now - job.waits_since < kReleaseWaitsForRuns ? run : "";
}

}  // namespace shoal::placement
