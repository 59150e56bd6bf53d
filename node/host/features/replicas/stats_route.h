// GET /v1/stats: what the containers of this node use now.
#pragma once

#include "node/api/endpoints/hosts.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

// `job` in the query asks for its containers alone.
void show_stats(const CallOf<api::kShowStats>& call);

}  // namespace shoal::host
