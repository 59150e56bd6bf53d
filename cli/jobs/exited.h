// Replicas that have exited or failed: how they are counted, and which jobs are started again.
#pragma once

#include "cli/client/responses.h"
#include "cli/frame/context.h"
#include "cli/text/json.h"

#include <string>
#include <vector>

namespace shoal::cli {

// True if the replica has exited or failed, and no update is about to replace it.
[[nodiscard]] bool has_exited(const api::Slot& slot);

// False for a batch and for a job with a trigger, whose replicas are meant to exit.
[[nodiscard]] bool has_exited_replicas(const Job& job);

// Only such a job is started again: the agents can restart a job, but not a single replica.
[[nodiscard]] bool has_only_exited_replicas(const Job& job);

// True if the job has completed, and one of `jobs` waits for its completion.
[[nodiscard]] bool is_completed_dependency(const Job& job, const std::vector<Job>& jobs);

// True if the job is meant to keep running. `jobs` are those that may depend on it. Unlike in
// placement::runs_once, neither several replicas nor `on-failure` make a server: batch jobs have
// both, and must not run twice.
[[nodiscard]] bool is_server_job(const Job& job, const std::vector<Job>& jobs);

// "2 of 3 replicas healthy, 1 exited", or "2 of 3 replicas complete" for batches. Jobs with a
// trigger are not counted.
[[nodiscard]] std::string replica_summary(const std::vector<Job>& jobs);

// Says why a job with exited replicas is not started again, and how to restart it.
[[nodiscard]] std::string rerun_hint(const Job& job);

// Warns once for each job whose main container has ended a replica before a companion had
// completed.
void warn_of_stopped_companions(Context& context, const std::vector<Job>& jobs);

// Whether no replica has done its work, so that running the job again repeats none. Hooks and
// scheduled jobs have their own ways to run again.
[[nodiscard]] bool has_failed_entirely(const Job& job);

}  // namespace shoal::cli
