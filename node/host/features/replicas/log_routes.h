// GET /v1/logs/NAME: what the containers of a job on this node have said.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

// Answers later, unless the node ends before.
void show_logs(const Call& call);

}  // namespace shoal::host
