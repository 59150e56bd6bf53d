// Compares an unpacked layer with its archive.
#pragma once

#include "node/base/result.h"

#include <string>

namespace shoal::host::ctrd {

// Fails unless `directory` has every entry of the tar file `blob`, with the same owner, mode and
// content. An archive that overwrites its own entries fails too. This reads both completely, so
// call it on a thread of Disks.
[[nodiscard]] Result<void> check_layer(const std::string& blob, const std::string& directory);

}  // namespace shoal::host::ctrd
