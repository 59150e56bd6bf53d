// The warnings of `up` and `config` about ports and volumes. They are printed with `-q` too.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::cli {

// What the file alone shows.
void warn_of_project(Context& context, const compose::Project& project);

// What the plan means for the cluster as it is now.
void warn_of_plan(Context& context, const std::vector<Step>& all_steps);

}  // namespace shoal::cli
