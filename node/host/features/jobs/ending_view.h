// Containers that still run or stop although their job was deleted, or wants fewer.
#pragma once

#include "node/api/endpoints/replicas.h"
#include "node/api/warning.h"
#include "node/host/core/sight.h"
#include "node/platform/view/cluster_view.h"

#include <string>
#include <vector>

namespace shoal::host {

// As docs/reference/api.md has it of `GET /v1/slots?ending=1`.
[[nodiscard]] std::vector<api::EndingSlot> view_ending(const ClusterView& cluster);

// Whether this node's network may still hold ports of replicas or jobs that have ended.
[[nodiscard]] bool is_releasing_ports(const Sight& sight);

// A warning for each job that runs on a present node and is not in the cluster state. An award
// carries its job, so such replicas appear in no list. Recent ones may only be ahead of their job.
[[nodiscard]] api::Warnings unknown_job_warnings(const placement::View& view, WallTime now);

}  // namespace shoal::host
