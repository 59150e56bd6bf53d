// What `up` and `run` say about standbys and backups.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/job.h"
#include "cli/jobs/project_plan.h"
#include "node/compose/project.h"

#include <vector>

namespace shoal::cli {

[[nodiscard]] bool job_wants_standby(const Job& job);
[[nodiscard]] bool job_wants_backup(const Job& job);

// Warns of what these jobs ask for and the cluster cannot provide.
void warn_of_unmet_protection(Context& context, const std::vector<Job>& jobs);

// `answer` is the response to the job's submission, which also lists the volumes of its image.
void warn_if_nothing_is_protected(Context& context, const Job& job, const JobWrite& answer);

// Of the jobs that `up` has written, names the volumes that exist only once, and the services that
// ask for protection and have no volume.
void report_protection(Context& context, const compose::Project& project,
                       const std::vector<Step>& steps, const std::vector<JobWrite>& answers);

}  // namespace shoal::cli
