// The result of a job's run in progress, as it follows from the claims.
#pragma once

#include "placement/runs/run_record.h"
#include "placement/view.h"

#include <optional>

namespace shoal::placement {

// Returns `run`, which is the record of `spec.run`, with its result. Its state remains Running if
// it has none yet.
[[nodiscard]] RunRecord judge_run(const View& view, const job::Spec& spec, RunRecord run,
                                  WallTime now);

// Of the batch's replicas that have failed their last attempt, returns the one that did so first.
[[nodiscard]] std::optional<Held> earliest_batch_failure(const View& view, const job::Spec& spec);

// Whether the claims show that a replica of `spec.run` was started on two nodes.
[[nodiscard]] bool has_run_twice(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
