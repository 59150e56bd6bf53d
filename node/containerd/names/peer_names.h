// Reverse DNS for the members of a clustered application. Pure.
//
// A server such as etcd accepts a caller only if the caller's address matches a name in its
// certificate. The name resolves to a virtual address, so only the reverse lookup can match.
#pragma once

#include "node/containerd/names/host_names.h"

#include <string>
#include <vector>

namespace shoal::host::ctrd {

// Moves the peers of `job` from `callers` to `names.tasks`, where their reverse records also list
// the names of their services. A peer is another job of the same project and image repository that
// has one replica. All other callers stay in /etc/hosts, which needs no running agent.
void move_peers_to_dns(const ServiceTable& table, const std::string& job,
                       const LocalAddresses& addresses, HostNames& names,
                       std::vector<network::HostName>& callers);

}  // namespace shoal::host::ctrd
