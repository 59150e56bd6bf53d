// How the gateway's entries pass through a backup into another cluster.
#pragma once

#include "node/host/features/gateway/stored.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::host::gateway {

using BackupEntries = std::map<std::string, Blob>;  // by their keys in the shared map

// Makes the gateway's secrets independent of the revocations in this cluster.
void prepare_export(const ClusterView& cluster, BackupEntries& entries);

// Adapts the entries of another cluster to this one. The settings are merged with the present ones,
// and the keys and certificates that this cluster has already are left out. Returns notes for the
// user.
[[nodiscard]] std::vector<std::string> prepare_restore(const ClusterView& cluster,
                                                       BackupEntries& entries);

}  // namespace shoal::host::gateway
