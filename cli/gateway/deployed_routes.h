// What `up`, `down` and `run` do for the routes of their jobs, besides writing the jobs.
#pragma once

#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns those of the jobs that have routes.
[[nodiscard]] std::vector<std::string> routed_jobs(const compose::Project& project,
                                                   const std::vector<std::string>& jobs);

// Fails if the project has routes, and also publishes a port of the gateway.
Outcome<void> check_gateway_ports(Context& context, const compose::Project& project);

// Stores the secrets of routes whose content comes from the file.
Outcome<void> store_route_secrets(Context& context, const compose::Project& project);

// Removes those of them that no job uses after the steps.
void remove_unused_route_secrets(Context& context, const std::string& project,
                                 const std::vector<Step>& steps);

// Adds the routes that the labels and variables of the job describe.
Outcome<void> add_routes_from_labels(Json& job);

}  // namespace shoal::cli
