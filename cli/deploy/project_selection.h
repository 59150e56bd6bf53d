// The services of a project that a command is about: `up web`, `up --scale web=3`.
#pragma once

#include "cli/jobs/compose_file.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Adds the arguments SERVICE..., after those of add_file_options().
void add_service_arguments(Command& command, ComposeWords& words);

// The parser takes the first argument for FILE. This moves it to the services if it is one.
[[nodiscard]] ComposeWords with_service_arguments(const Context& context,
                                                  const ComposeWords& words);

// Loads the file with only the named services and those they depend on, or with all if none is
// named. The others are inactive.
Outcome<ComposeFile> load_selected_services(Context& context, const ComposeWords& words);

// Applies the values of --scale, each SERVICE=N.
Outcome<void> scale_services(ComposeFile& file, const std::vector<std::string>& values);

// Replaces the IDs of nodes in constraints with their names, which is what jobs refer to.
Outcome<void> resolve_node_ids(Context& context, compose::Project& project);
Outcome<void> resolve_node_ids(Context& context, const std::vector<job::Constraint*>& constraints);

}  // namespace shoal::cli
