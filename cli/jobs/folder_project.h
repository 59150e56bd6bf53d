// The Compose project of the current folder, for commands that take the bare name of a service.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns the job of `service` in the project that this folder's Compose file or
// COMPOSE_PROJECT_NAME gives, whether or not it is among `jobs`. While that project has no jobs,
// returns those that were brought up from this folder with -p. Returns none if there is no such
// project, or if its file does not declare the service.
[[nodiscard]] std::vector<std::string> jobs_in_folder_project(Context& context,
                                                              const std::vector<std::string>& jobs,
                                                              const std::string& service);

// Whether this folder's Compose file declares the service. No node is asked.
[[nodiscard]] bool is_service_of_folder(Context& context, const std::string& service);

}  // namespace shoal::cli
