// Keeps `up` from changing the health of jobs whose probes an earlier release has stored.
#pragma once

#include "cli/frame/context.h"
#include "node/compose/project.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Makes the HTTP probes of workloads follow redirects if those of their jobs do so already, or if
// they are a job's first probes.
void set_probe_redirects(const std::string& project, std::vector<compose::Service>& services,
                         const std::vector<Job>& existing);

}  // namespace shoal::cli
