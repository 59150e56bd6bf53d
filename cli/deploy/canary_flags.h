// `shoal up --canary N --weight PERCENT`, and the canaries in the plan of `up`.
#pragma once

#include "cli/frame/program.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct CanaryFlags {
    std::string replicas{};
    std::string weight{};
    bool has_replicas = false;
    bool has_weight = false;
};

// `flags` must outlive the command.
void add_canary_flags(Command& command, CanaryFlags& flags);

// Checks the values, before anything is pulled or built.
Outcome<void> check_canary_flags(const CanaryFlags& flags);

// Applies the flags to the services that get a new version or have canaries, and lists the
// canaries among the changes. Fails if one of these services cannot have canaries.
Outcome<void> plan_canaries(Context& context, const compose::Project& project,
                            const CanaryFlags& flags, std::vector<Step>& steps);

}  // namespace shoal::cli
