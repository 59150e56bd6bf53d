// The part of the API about volumes: which there are, who has them, a folder of the host as one,
// and removing one.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void list_volumes(const Call& call);
void link_volume(const Call& call);
void delete_volume(const Call& call);

}  // namespace shoal::host
