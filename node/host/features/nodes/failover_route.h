// The route that forecasts the failure of nodes.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void show_failover(const Call& call);

}  // namespace shoal::host
