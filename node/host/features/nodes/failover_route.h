// The route that forecasts the failure of nodes.
#pragma once

#include "node/api/endpoints/failover.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void show_failover(const CallOf<api::kShowFailover>& call);

}  // namespace shoal::host
