// Prepares and checks the schedules and batch settings that `run` and `up` submit.
#pragma once

#include "cli/deploy/run_job.h"
#include "cli/jobs/compose_file.h"

namespace shoal::cli {

// Completes the job that the flags of `run` describe: one schedule for each --cron, the number of
// completions, and the restart policy of a batch.
Outcome<void> apply_batch_flags(const RunWords& words, Json& job);

// Asks the node for each time zone of the project, so that an unknown one is refused before any job
// is written.
Outcome<void> check_time_zones(Context& context, const ComposeFile& file);

}  // namespace shoal::cli
