// Adds the fields of batches and scheduled jobs to the answers of the API.
#pragma once

#include "node/api/endpoints/jobs.h"
#include "node/base/time.h"
#include "node/job/spec.h"
#include "placement/model/view.h"

namespace shoal::host {

// Gives each replica of a batch its `attempt`, and marks those that wait for their turn.
void add_batch_progress(const placement::View& view, const job::Spec& spec,
                        std::vector<api::Slot>& slots);

// Adds `trigger`, `suspended` and `next_run` to a job or to its line in the list.
void add_trigger(const job::Spec& spec, WallTime now, api::JobSummary& out);

}  // namespace shoal::host
