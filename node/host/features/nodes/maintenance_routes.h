// The routes that cordon, drain and label nodes, and those of a rebalance.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void cordon_node(const Call& call);
void drain_node(const Call& call);
void uncordon_node(const Call& call);
void label_node(const Call& call);
void show_drain(const Call& call);

void drain_for_shutdown(const Call& call);
void show_ready(const Call& call);

void show_rebalance_plan(const Call& call);
void move_replica(const Call& call);

}  // namespace shoal::host
