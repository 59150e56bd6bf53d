// Gives a volume to the group that a job names in `fs_group`.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <string>

namespace shoal::host::volumes {

// Gives `group` and the permissions g+rwX to everything in `directory`, and the setgid bit to each
// directory. Does nothing if `directory` itself has them already. Containers may change the tree
// meanwhile: no symbolic link is followed, and no other mount is entered. Blocks on the disk.
[[nodiscard]] Result<void> grant_group_access(const std::string& directory, std::uint32_t group);

}  // namespace shoal::host::volumes
