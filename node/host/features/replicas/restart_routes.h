// Restarts one replica of this node, with its data or with empty volumes. Both routes only stop it:
// the coordinator then fills its slot like any other that has no replica.
#pragma once

#include "node/host/router/call.h"

namespace shoal::host {

void restart_replica(const Call& call);

// Installs an empty copy, as a restore installs a backup. So the data and its standbys become kept
// copies, and its backups are never pruned.
void empty_replica(const Call& call);

}  // namespace shoal::host
