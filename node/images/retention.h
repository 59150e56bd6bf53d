// Which images and image names the cluster still needs.
#pragma once

#include "node/images/records.h"

#include <string>
#include <vector>

namespace shoal::host::images {

// The names that no job and no kept release refers to, by name or by digest.
[[nodiscard]] std::vector<NamedImage> unused_names(const ClusterView& cluster);

// The unused names in the repository of `name` that were pulled over a week ago, and are not among
// the newest of these.
[[nodiscard]] std::vector<NamedImage> superseded_names(const ClusterView& cluster,
                                                       const std::string& name, WallTime now);

// Chooses the records for this node's log, which its claims need too. The images of jobs are always
// chosen, those of kept releases until two thirds of the log are used, and others until half is.
[[nodiscard]] std::vector<ImageRecord> records_to_publish(const ClusterView& cluster,
                                                          const std::vector<HeldImage>& held,
                                                          const std::vector<std::string>& released);

}  // namespace shoal::host::images
