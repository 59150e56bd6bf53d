// The replicas of a job as JSON: the field `slots` of docs/reference/api.md.
#pragma once

#include "node/api/endpoints/replicas.h"
#include "node/job/spec.h"
#include "node/platform/view/cluster_view.h"

#include <string>

namespace shoal::host {

// Returns one entry for each replica that the job should have.
[[nodiscard]] std::vector<api::Slot> slots_of(const ClusterView& agent, const std::string& name,
                                              const job::Spec& spec);

}  // namespace shoal::host
