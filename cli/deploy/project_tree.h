// A project for people: what will be done with each service before it is, and where to find them
// after.
#pragma once

#include "cli/data/host_folders.h"
#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

// A service a branch: image, replicas, ports, volumes, what changes, and the nodes it runs on now.
// `folders`: of the host, and where they are. `show_values`: also those that may be passwords.
[[nodiscard]] std::string project_tree(const ComposeFile& file, const std::vector<Step>& steps,
                                       const std::vector<HostFolder>& folders = {},
                                       bool show_values = false);

// "shop/web.0  http://10.0.0.1:8080", a line each: a link where the file says that it is one
// (`app_protocol`) or the container's port is one of the web, else only where it listens. `jobs`
// whole, `nodes` with their addresses.
[[nodiscard]] std::string list_of_places(const compose::Project& project,
                                         const std::vector<Job>& jobs,
                                         const std::vector<ClusterNode>& nodes);

}  // namespace shoal::cli
