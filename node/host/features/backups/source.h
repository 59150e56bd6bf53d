// Examines the directories that a backup reads. These functions block.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <string>

namespace shoal::host::backup {

// Fails if anything is mounted below the path. The path itself may be a mount point.
[[nodiscard]] Result<void> check_no_mounts_below(const std::string& path);

// The bytes that a file or a directory takes on disk. Files that vanish meanwhile do not count.
[[nodiscard]] std::uint64_t allocated_bytes(const std::string& path);

}  // namespace shoal::host::backup
