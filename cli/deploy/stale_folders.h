// Mounts that read the original of a host directory whose data has moved into a volume.
#pragma once

#include "cli/data/host_folders.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::cli {

// Warns of each path that overlaps such a directory. `jobs` and `folders` come from
// settle_folders(), and `copied` has the paths whose content is copied into the jobs.
void warn_of_stale_folders(Context& context, const FolderOwner& owner,
                           const std::vector<Json>& jobs, const std::vector<HostFolder>& folders,
                           const std::set<std::string>& copied = {});

}  // namespace shoal::cli
