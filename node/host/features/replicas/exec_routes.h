// POST /v1/slots/NAME/exec: a command in a container of this node, for whoever is connected.
// POST /v1/slots/NAME/input: the standard input of such a container's own program.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void run_command(const Call& call);
void attach_input(const Call& call);

}  // namespace shoal::host
