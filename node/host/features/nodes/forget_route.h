// DELETE /v1/nodes/NAME: a node that will not come back is given up, with all it had published.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void forget_node(const Call& call);

}  // namespace shoal::host
