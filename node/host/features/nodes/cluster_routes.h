// The part of the API about the agent itself, the cluster it is in, and the nodes of that.
#pragma once

#include "node/api/endpoints/members.h"
#include "node/api/endpoints/status.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void show_openapi(const CallOf<api::kShowOpenApi>& call);
void show_version(const CallOf<api::kShowVersion>& call);
void show_status(const CallOf<api::kShowStatus>& call);
void show_events(const CallOf<api::kListEvents>& call);

void leave_cluster(const CallOf<api::kLeaveCluster>& call);
void reset_node(const CallOf<api::kResetNode>& call);

void list_nodes(const CallOf<api::kListNodes>& call);
void show_node(const CallOf<api::kShowNode>& call);
void list_links(const CallOf<api::kListLinks>& call);

}  // namespace shoal::host
