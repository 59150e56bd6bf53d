// The parts of manifests that shoal 0.3.0 did not apply. They must neither change the health of the
// jobs that it created, nor keep a file from being deployed beside its nodes.
#pragma once

#include "cli/frame/context.h"
#include "node/compose/project.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Beside an older node, makes CronJobs with the policy Replace queue their runs, with a warning.
Outcome<void> adapt_cron_jobs(Context& context, compose::Project& project);

// Beside an older node, removes the names of the ports of Services.
Outcome<void> adapt_port_names(Context& context, compose::Project& project);

// Makes the HTTP probes of workloads follow redirects if those of their jobs do so already, or if
// they are a job's first probes and all nodes support that.
Outcome<void> set_probe_redirects(Context& context, const std::string& project,
                                  std::vector<compose::Service>& services,
                                  const std::vector<Job>& existing);

}  // namespace shoal::cli
