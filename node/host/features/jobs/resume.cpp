#include "node/host/features/jobs/resume.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "placement/rules/runs/chain.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::jobs {
namespace {

// A resumed run that fails for one of these reasons would hide the step that failed first.
std::optional<OperationError> unavailable_step(const placement::View& view, const job::Spec& step) {
    for (const job::After& after : step.after) {
        if (after.required && view.spec(after.job) == nullptr) {
            return OperationError{Errc::Conflict, "the dependency " + after.job + " does not exist",
                                  "to deploy it again: shoal up"};
        }
    }
    if (!job::is_suspended(step)) return std::nullopt;
    return OperationError{Errc::Conflict, "the step " + step.name + " is stopped",
                          "shoal start " + step.name};
}

std::optional<OperationError> refuse_steps(const placement::View& view, const job::Spec& spec) {
    const job::RunRequest& request = spec.trigger.request;
    std::vector<std::string> missing;
    for (const placement::ChainStep& step : placement::chain_steps(view, spec, request.at_ms)) {
        if (!step.is_resumed) continue;
        if (auto refused = unavailable_step(view, *step.spec)) return refused;
        if (step.run == nullptr) missing.push_back(step.spec->name);
    }
    if (missing.empty() || request.resume == job::Resume::AllSteps) return std::nullopt;
    return OperationError{Errc::Conflict,
                          "there is no record of this run for " + shoal::join(missing, ", ") +
                              ", so resuming could repeat completed work",
                          R"(to agree to that, set "repeat_unrecorded": true)"};
}

}  // namespace

OperationResult<job::Spec> with_resumed_run(const Sight& sight, job::Spec spec) {
    const auto& view = sight.cluster.view();
    job::RunRequest& request = spec.trigger.request;
    const auto& runs = view.notes.joined(spec.name).runs;
    const auto* run = request.at_ms == 0 ? placement::last_failed_run(runs)
                                         : placement::last_attempt(runs, request.at_ms);
    if (run == nullptr || !placement::has_failed(*run)) {
        return reject(Errc::Conflict,
                      "job '" + spec.name + "' has no failed run" +
                          (request.at_ms == 0 ? "" : " at that time"),
                      "shoal history " + spec.name);
    }
    request.at_ms = run->for_ms;
    if (request.no_deps) return spec;
    if (auto refused = refuse_steps(view, spec)) return reject(std::move(*refused));
    return spec;
}

}  // namespace shoal::host::jobs
