// What a plan means for the data in volumes. `volumes` is the answer to api::kListVolumes.
#pragma once

#include "cli/deploy/neighbours.h"
#include "cli/jobs/project_plan.h"

#include <string>
#include <vector>

namespace shoal::cli {

// The mounts of a job that are volumes, one for each volume.
[[nodiscard]] std::vector<api::JobMount> volume_mounts(const Job& job);

// A warning for each volume whose replicas will mount other data than before, because it changes
// between one for each replica, one for each node and one for all.
[[nodiscard]] std::vector<std::string> volume_changes(const std::vector<Step>& steps,
                                                      const std::vector<Volume>& volumes);

// A warning for each replica whose volume is on a node that its constraints exclude.
[[nodiscard]] std::vector<std::string> replicas_held_by_volumes(const std::vector<Step>& steps,
                                                                const Neighbours& around,
                                                                const std::vector<Volume>& volumes);

// A warning for each external volume that no node holds and that no job of the plan creates.
[[nodiscard]] std::vector<std::string> missing_external_volumes(const std::vector<Step>& steps,
                                                                const std::vector<Volume>& volumes);

}  // namespace shoal::cli
