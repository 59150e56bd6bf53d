// Decides which hooks of a Helm chart an `up` runs, and what waits for them.
//
// The cluster knows nothing of Helm. A hook is an ordinary job, the order is a chain of
// dependencies, and a new value of a label runs the job again.
#pragma once

#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::cli {

// Does the same as plan_project(), and arranges the project's Helm hooks if it has any.
Outcome<std::vector<Step>> plan_with_helm_hooks(Context& context, const compose::Project& project,
                                                const std::vector<Json>& wanted,
                                                const std::vector<Job>& existing,
                                                const Digests& digests);

}  // namespace shoal::cli
