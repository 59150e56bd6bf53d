// The additional containers of a pod that run without a promise. They wait until their job is
// known. They are then adopted with their main container, or stopped if that does not run or the
// job is deleted.
#pragma once

#include "placement/model/types.h"
#include "placement/model/view.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::placement {

using Orphans = std::map<ContainerId, ContainerReport>;

// Returns the names of the replica's additional containers among the orphans.
[[nodiscard]] std::vector<std::string> orphans_of_pod(const Orphans& orphans,
                                                      const ContainerId& replica);

// Stops the container if it is still an orphan and its job is known.
void review_pod_orphan(const View& view, const Orphans& orphans, const ContainerId& id,
                       Effects& out);

// After the last container of a pod, a stop of the main container releases the network.
void orphan_ended(const View& view, Orphans& orphans, const ContainerId& id, Effects& out);

}  // namespace shoal::placement
