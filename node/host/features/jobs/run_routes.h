// The part of the API about the runs of jobs with a trigger.
#pragma once

#include "node/api/responses/jobs.h"
#include "node/host/router/call.h"
#include "node/job/spec.h"
#include "node/platform/view/cluster_view.h"

namespace shoal::host {

void request_run(const Call& call);

// Adds `last_run` and `requested_run` to a job or to its line in the list.
void add_run_summary(const ClusterView& cluster, const job::Spec& spec, api::JobSummary& out);

// Adds these and `runs` to a job.
void add_runs(const ClusterView& cluster, const job::Spec& spec, api::JobStatus& out);

}  // namespace shoal::host
