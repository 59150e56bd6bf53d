// POST /v1/slots/NAME/exec: a command in a container of this node, for whoever is connected.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void run_command(const Call& call);

}  // namespace shoal::host
