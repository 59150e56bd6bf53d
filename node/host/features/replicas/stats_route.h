// GET /v1/stats: what the containers of this node use now.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

// `job` in the query asks for its containers alone.
void show_stats(const Call& call);

}  // namespace shoal::host
