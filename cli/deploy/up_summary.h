// What `shoal up` prints at its end.
#pragma once

#include "cli/jobs/compose_file.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Repeats the warnings of the status about the nodes that the replicas have got. `name` is a job,
// or a project with a slash at its end.
void warn_of_placement(Context& context, const std::string& name);

// Repeats the warnings of the status about the project's secrets that have lost their new value.
void warn_of_reverted_secrets(Context& context, const ComposeFile& file);

// Prints the addresses of the project's pages, and commands to go on with.
void tell_where_it_is(Context& context, const ComposeFile& file, const ComposeWords& words,
                      const std::vector<std::string>& names);

// Reports that the project is up to date. `with_jobs` includes the jobs in the JSON output.
Exit tell_nothing_to_do(Context& context, const ComposeFile& file, const std::vector<Step>& steps,
                        const ComposeWords& words, bool with_jobs);

}  // namespace shoal::cli
