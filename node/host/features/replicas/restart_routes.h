// Restarts one replica of this node, with its data or with empty volumes. Both routes only stop it:
// the coordinator then fills its slot like any other that has no replica.
#pragma once

#include "node/api/endpoints/replicas.h"
#include "node/host/router/typed_call.h"

namespace shoal::host {

void restart_replica(const CallOf<api::kRestartReplica>& call);

// Installs an empty copy, as a restore installs a backup. So the data and its standbys become kept
// copies, and its backups are never pruned.
void empty_replica(const CallOf<api::kEmptyReplica>& call);

}  // namespace shoal::host
