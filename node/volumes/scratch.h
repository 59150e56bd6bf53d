// The directories of scratch volumes: ROOT/REPLICA/NAME. All functions but the first block on the
// disk.
#pragma once

#include "node/base/result.h"
#include "node/job/mounts.h"
#include "placement/model/container.h"

#include <string>
#include <vector>

namespace shoal::host::volumes {

inline constexpr const char* kScratchInData = "/scratch";  // ROOT, in the data directory

// The directory that holds the scratch volumes of the container's replica. It is also their place
// for Disks.
[[nodiscard]] std::string scratch_directory(const std::string& root,
                                            const placement::ContainerId& id);

// Creates the volume in the replica's `directory`, unless it exists.
[[nodiscard]] Result<void> make_scratch(const std::string& directory, const job::Mount& mount);

// Returns the replicas that have scratch volumes.
[[nodiscard]] std::vector<placement::ContainerId> list_scratch(const std::string& root);

// Deletes all scratch volumes of a replica. None of its containers may run.
[[nodiscard]] Result<void> remove_scratch(const std::string& directory);

}  // namespace shoal::host::volumes
