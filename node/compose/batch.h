// Reads what makes a service a batch or a scheduled job: the top-level `jobs`, the job modes of
// `deploy.mode`, and the keys of `x-shoal` for both.
#pragma once

#include "node/compose/project.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

// Moves the entries of `jobs` into `services`, where their key `triggers` tells them apart.
// Returns their names.
[[nodiscard]] std::set<std::string> move_jobs_to_services(Value& root, Problems& problems);

// These turn "services.NAME" back into "jobs.NAME" in what is reported about those entries.
void name_job_entries(const std::set<std::string>& jobs, std::vector<Problem>& messages);
void name_job_entries(const std::set<std::string>& jobs, Project& project);

// Call after the service's mode, replicas and restart policy were read.
void read_batch(const Value& keys, const Surroundings& around, Service& out, Problems& problems,
                std::vector<Problem>& remarks);

// Refuses a service that waits for a job with a trigger, and drops the warnings about keys that
// take effect in a batch.
void check_batches(Project& project, Problems& problems);

}  // namespace shoal::compose
