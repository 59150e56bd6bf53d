// The rank of a job and its wait for room, as `ls` and `explain` show them.
#pragma once

#include "node/api/endpoints/jobs.h"
#include "node/platform/view/cluster_view.h"

namespace shoal::host {

[[nodiscard]] api::JobRank view_rank(const placement::View& view, const job::Spec& spec);

// Since when the job's unplaced replicas have been waiting, as any node can tell: the last write of
// the job, the start of its run, or the last change of one of its replicas or dependencies.
[[nodiscard]] WallTime unplaced_since(const ClusterView& cluster, const job::Spec& spec,
                                      Instant now, WallTime wall);

}  // namespace shoal::host
