// restic before 0.16 stores U+FFFD for each byte of a symbolic link's target that is not UTF-8. So
// the tags of a snapshot repeat such targets. Both functions block.
#pragma once

#include "node/host/features/backups/restic.h"

#include <string>

namespace shoal::host::backup {

// A tag "link=PATH:TARGET", in hexadecimal, for as many such links below `root` as fit into 64 KiB.
[[nodiscard]] Words link_tags(const std::string& root);

// Gives the links below a restored `root` their targets. Returns the paths of those that may still
// have a wrong one. No other program may write there.
[[nodiscard]] Words repair_links(const std::string& root, const Snapshot& snapshot);

}  // namespace shoal::host::backup
