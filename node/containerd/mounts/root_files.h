// Small files of an image, read from where its snapshot is about to be mounted from.
#pragma once

#include "node/containerd/client/types.h"

#include <string>

namespace shoal::host::ctrd {

// The text of a file of the image; empty if it has none. Links lead where they do inside.
[[nodiscard]] std::string read_root_file(const Mounts& mounts, const std::string& path);

}  // namespace shoal::host::ctrd
