// `helm template` generates new passwords each time, but a database keeps its first one in its
// volume.
#pragma once

#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::cli {

// Warns of each Secret of Helm whose value the steps replace in a workload with a volume.
void warn_of_helm_secrets(Context& context, const compose::Project& project,
                          const std::vector<Step>& steps);

}  // namespace shoal::cli
