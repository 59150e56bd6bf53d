// What identifies the directory of a volume, and the copy of its record that is stored beside it.
#pragma once

#include "placement/model/inputs.h"

#include <string>
#include <vector>

namespace shoal::host::volumes {

// Follows symbolic links. `lost+found` is no content, and all regular files have one fingerprint,
// because editors replace them. The directory is not read if it is the `known` one with content.
// Any other has an empty `mount_point` if the known one is no longer a mount point.
[[nodiscard]] placement::DirectoryState directory_state(
    const std::string& path, const placement::DirectoryState& known = {});

// Examines a volume. It restores a lost link to a host directory, and if the directory is the
// recorded one, it stores the record beside it.
[[nodiscard]] placement::VolumeExamined examine(const std::string& root, const job::VolumeId& id,
                                                const placement::VolumeRecord& record);

// The stored records of these volumes. One that cannot be read is left out.
[[nodiscard]] std::vector<placement::GroupVolume> stored_records(
    const std::string& root, const std::vector<job::VolumeId>& ids);

// The directories beside `root` that have volumes of other clusters.
[[nodiscard]] std::vector<std::string> roots_of_other_clusters(const std::string& root);

}  // namespace shoal::host::volumes
