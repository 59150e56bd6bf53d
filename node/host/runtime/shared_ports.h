// Which job this node answers for at each shared port. Pure.
//
// A job with a replica on the node comes first, then the job that has had the port here, then the
// one whose replicas have run longest.
#pragma once

#include "node/host/runtime/served_replicas.h"

#include <vector>

namespace shoal::host {

// One for each job and port. At most one of a port has no `why_not`.
[[nodiscard]] std::vector<SharedPort> shared_ports(const ServiceSources& from,
                                                   const ServedReplicas& replicas);

}  // namespace shoal::host
