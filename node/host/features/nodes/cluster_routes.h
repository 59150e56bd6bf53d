// The part of the API about the agent itself, the cluster it is in, and the nodes of that.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void show_openapi(const Call& call);
void show_version(const Call& call);
void show_status(const Call& call);
void show_events(const Call& call);

void leave_cluster(const Call& call);
void reset_node(const Call& call);

void list_nodes(const Call& call);
void show_node(const Call& call);
void list_links(const Call& call);

}  // namespace shoal::host
