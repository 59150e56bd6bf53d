// What the commands need to know of hook jobs (node/job/hooks.h): when `up` runs them again, and
// when it waits for them.
#pragma once

#include "cli/jobs/project_plan.h"
#include "node/base/time.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns "shop/web" for the hook job "shop/web/pre-1", and an empty string for any other job.
[[nodiscard]] std::string service_of_hook(const api::JobSummary& job);

[[nodiscard]] bool has_release_hooks(const Job& job);

// Gives a job the revision that it has in the cluster, so that an unchanged job compares as equal.
[[nodiscard]] Json with_stored_revision(Json wanted, const std::vector<Job>& existing);

// Gives a new revision to each service whose hooks must run, and to its hook jobs. They run when
// the containers of the service or of a hook change, after a hook has failed, and after
// its data was replaced.
void plan_hook_runs(std::vector<Step>& steps, WallTime now);

// Leaves the removal of a running pre_start job to a later `up`, with a warning.
void keep_running_hooks(Context& context, std::vector<Step>& steps);

// Waits a short time until the standbys have the writes of the hooks among these jobs, or warns.
// It fails if the data of a hook was replaced since it ran.
[[nodiscard]] Outcome<void> confirm_hook_data(Context& context, const std::string& wanted,
                                              const std::vector<std::string>& jobs);

// Fails if a hook of one of these services is outdated, so that their release must not continue.
[[nodiscard]] Outcome<void> require_current_hooks(Context& context, const std::string& wanted,
                                                  const std::vector<std::string>& services);

// Removes the replicas from each verify job that has not started while its service awaits a
// verdict. The verdict includes its result, and a release that is held never starts it.
void skip_waiting_verify_jobs(std::vector<Job>& jobs);

// Removes the hook jobs from `names`, unless there is no other job. `listed` has all jobs.
void remove_hook_jobs(std::vector<std::string>& names, const std::vector<JobLine>& listed);

// Deletes the hook jobs of these services, which have been deleted.
Outcome<void> delete_hook_jobs_of(Context& context, const std::vector<std::string>& services);

}  // namespace shoal::cli
