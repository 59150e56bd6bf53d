// restic before 0.16 stores U+FFFD for each byte of a symbolic link's target that is not UTF-8. So
// the tags of a snapshot repeat such targets. The functions with a `root` block.
#pragma once

#include "node/host/features/backups/restic.h"

#include <string>
#include <string_view>

namespace shoal::host::backup {

// A path in a tag is hexadecimal. A malformed text decodes to an empty string.
[[nodiscard]] std::string hex_of_bytes(std::string_view bytes);
[[nodiscard]] std::string bytes_of_hex(std::string_view text);

// A tag "link=PATH:TARGET", in hexadecimal, for as many such links below `root` as fit into 1 MiB.
[[nodiscard]] Words link_tags(const std::string& root);

// Gives the links below a restored `root` their targets. Returns the paths of those that may still
// have a wrong one. No other program may write there.
[[nodiscard]] Words repair_links(const std::string& root, const Snapshot& snapshot);

}  // namespace shoal::host::backup
