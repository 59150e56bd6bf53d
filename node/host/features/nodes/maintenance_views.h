// Cordons, drains and readiness, as the JSON of docs/reference/api.md.
#pragma once

#include "node/api/progress.h"
#include "node/api/warning.h"
#include "node/host/core/node.h"
#include "node/platform/http/message.h"
#include "node/platform/view/cluster_view.h"

#include <string>
#include <vector>

namespace shoal::host {

// The fields of the shape Maintenance.
[[nodiscard]] api::Maintenance view_maintenance(const ClusterView& cluster, const NodeId& node);

[[nodiscard]] api::Drain view_drain(const ClusterView& cluster, const NodeId& node);

// 200 if a load balancer should send requests to this node, otherwise 503.
[[nodiscard]] http::Response answer_ready(const Node& node);

// Reminds the operator of nodes that are cordoned or drained.
[[nodiscard]] api::Warnings maintenance_warnings(const ClusterView& cluster);

}  // namespace shoal::host
