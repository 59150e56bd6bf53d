// Copies the first content of a new volume from a folder of the image, out of its layers.
#pragma once

#include "node/base/result.h"
#include "node/containerd/client/types.h"
#include "node/runtime/oci/user.h"

#include <string>

namespace shoal::host::ctrd {

struct FirstContent {
    std::string path{};             // where the container has the volume
    bool copy = true;               // false: take over only owner and mode
    oci::User user{};               // the owner, if the image has no such folder
    bool is_for_all_users = false;  // The mode is 0777, whatever the image has.
};

// Into an empty folder, with owners, modes and extended attributes; links on the way there lead
// where they do inside. Takes as long as it takes.
[[nodiscard]] Result<void> fill_from_root(const Mounts& root, const FirstContent& content,
                                          const std::string& into);

}  // namespace shoal::host::ctrd
