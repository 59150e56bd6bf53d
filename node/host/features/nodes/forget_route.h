// DELETE /v1/nodes/NAME: a node that will not come back is given up, with all it had published.
#pragma once

#include "node/api/endpoints/nodes.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void forget_node(const CallOf<api::kForgetNode>& call);

}  // namespace shoal::host
