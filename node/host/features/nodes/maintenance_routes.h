// The routes that cordon, drain and label nodes, and those of a rebalance.
#pragma once

#include "node/api/endpoints/maintenance.h"
#include "node/api/endpoints/status.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void cordon_node(const CallOf<api::kCordonNode>& call);
void drain_node(const CallOf<api::kDrainNode>& call);
void uncordon_node(const CallOf<api::kUncordonNode>& call);
void label_node(const CallOf<api::kLabelNode>& call);
void show_drain(const CallOf<api::kShowDrain>& call);

void drain_for_shutdown(const CallOf<api::kDrainForShutdown>& call);
void show_ready(const CallOf<api::kShowReady>& call);

void show_rebalance_plan(const CallOf<api::kShowRebalancePlan>& call);
void move_replica(const CallOf<api::kMoveReplica>& call);

}  // namespace shoal::host
