// What `shoal up` works out before it writes anything: its steps, and whether a node allows them.
#pragma once

#include "cli/data/host_folders.h"
#include "cli/deploy/canary_flags.h"
#include "cli/deploy/project_ttl.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

struct UpPlan {
    std::vector<Step> steps{};
    std::vector<HostFolder> folders{};
    ProjectTtl ttl{};
};

// Compares the file with the jobs in the cluster. `words` may select some of the services.
Outcome<UpPlan> plan_up(Context& context, const ComposeFile& file, const ComposeWords& words,
                        const CanaryFlags& canary);

// Fails if no node would run the services that request host privileges. Otherwise returns the
// remarks to print about them.
Outcome<std::vector<std::string>> check_privileges(Context& context, const ComposeFile& file,
                                                   const std::string& wanted);

}  // namespace shoal::cli
