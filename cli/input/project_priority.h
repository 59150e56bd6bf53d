// The priorities with which `shoal up` submits the jobs of a project.
#pragma once

#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

// `--priority` replaces the priority of the project, but not that of a single service.
Outcome<void> apply_priority_flag(compose::Project& project, const std::string& flag);

// Gives the existing jobs the priorities that the agent would store for a deploy token, so that the
// plan shows no change that will not happen. Warns of a stated priority that does not apply.
void apply_token_priorities(Context& context, std::vector<Json>& wanted,
                            const std::vector<Job>& existing);

}  // namespace shoal::cli
