// Which job this node answers for at each shared port. Pure.
//
// A job with a replica on the node comes first, then the job that has had the port here, then the
// one whose replicas have run longest.
#pragma once

#include "node/runtime/served_replicas.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::host {

// Returns one item for each of the `jobs` that shares the port. Only the first one can be without a
// `why_not`. `jobs` names all that share the port, and `holder` the one that had it so far.
[[nodiscard]] std::vector<SharedPort> shared_port(const ServiceSources& from,
                                                  const ServedReplicas& replicas,
                                                  job::PlainPort port,
                                                  const std::set<std::string>& jobs,
                                                  const std::string& holder);

}  // namespace shoal::host
