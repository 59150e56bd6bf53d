#include "placement/rules/hooks/dependencies.h"

#include "node/base/mutant.h"
#include "node/job/one_off.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <set>

namespace shoal::placement {
namespace {

// `follow` calls its second argument with the name of each neighbour of a job.
std::vector<const job::Spec*> reachable_jobs(const View& view, std::vector<const job::Spec*> jobs,
                                             const auto& follow) {
    std::set<std::string_view> seen;
    for (const job::Spec* spec : jobs) {
        seen.insert(spec->name);
    }
    for (std::size_t i = 0; i < jobs.size(); ++i) {
        follow(*jobs[i], [&](const std::string& name) {
            const job::Spec* next = view.spec(name);
            if (next != nullptr && seen.insert(next->name).second) jobs.push_back(next);
        });
    }
    return jobs;
}

bool runs_to_completion(const View& view, const job::Spec& spec) {
    if (job::is_one_off(spec.name)) return false;
    const bool is_service = !spec.global && !job::project_of(spec.name).empty();
    return job::is_batch(spec) || (is_service && !is_movable(view, spec));
}

bool has_live_replica(const View& view, const std::string& job) {
    for (const auto& [slot, claims] : view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && view.is_present(owner.first)) return true;
        }
    }
    return false;
}

}  // namespace

std::vector<const job::Spec*> with_dependencies(const View& view, const job::Spec& spec) {
    return reachable_jobs(view, {&spec}, [](const job::Spec& from, const auto& visit) {
        for (const After& after : from.after) {
            visit(after.job);
        }
    });
}

std::vector<const job::Spec*> with_dependents(const View& view,
                                              std::vector<const job::Spec*> jobs) {
    return reachable_jobs(view, std::move(jobs), [&](const job::Spec& from, const auto& visit) {
        const auto dependents = view.dependents.find(from.name);
        if (dependents == view.dependents.end()) return;
        // The index also has the job's hooks and rivals.
        for (const auto& name : dependents->second) {
            const job::Spec* other = view.spec(name);
            if (other != nullptr && std::ranges::count(other->after, from.name, &After::job) != 0)
                visit(name);
        }
    });
}

std::optional<std::string> running_dependent(const View& view,
                                             const std::vector<const job::Spec*>& jobs) {
    if (SHOAL_MUTANT(StopDependencies)) return std::nullopt;
    const auto all = with_dependents(view, jobs);
    for (std::size_t i = jobs.size(); i < all.size(); ++i) {
        const job::Spec& spec = *all[i];
        if (runs_to_completion(view, spec) && has_live_replica(view, spec.name)) return spec.name;
    }
    return std::nullopt;
}

bool waits_for_runs(const View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end()) return false;
    const Availability& availability = facts->second.availability;
    return availability.mode != NodeMode::Open && availability.departure == Departure::None &&
           !availability.evicting;
}

}  // namespace shoal::placement
