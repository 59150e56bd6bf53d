// The part of the API about logins at registries: kept by the node that is asked and by one more,
// so that images can still be fetched once one of them is gone.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void log_in(const Call& call);
void log_out(const Call& call);

}  // namespace shoal::host
