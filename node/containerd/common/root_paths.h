// Where a path of an image leads, over the layers its root is about to be mounted from.
//
// Links are followed here, as they lead inside the root, and never by the kernel: otherwise an
// image could make the agent read files of the host.
#pragma once

#include "node/containerd/client/types.h"

#include <optional>
#include <string>
#include <sys/stat.h>
#include <vector>

namespace shoal::host::ctrd {

// Where the layers of an image are, the topmost first.
[[nodiscard]] std::vector<std::string> layers_of(const Mounts& mounts);

struct RootEntry {
    std::string path{};   // relative to the root, without links
    std::string layer{};  // the topmost that has it

    struct stat facts {};
};

// Nothing: the image has no such path.
[[nodiscard]] std::optional<RootEntry> find_in_root(const std::vector<std::string>& layers,
                                                    const std::string& path);

// The layers whose content of a folder is seen, the lowest first. `path`: relative, without links.
[[nodiscard]] std::vector<std::string> layers_with_folder(const std::vector<std::string>& layers,
                                                          const std::string& path);

// A layer's folder that hides those below instead of adding to them.
[[nodiscard]] bool is_opaque(const std::string& folder);

// True for a whiteout: the mark with which a layer deletes something of the layers below.
[[nodiscard]] bool is_whiteout(const struct stat& facts);

}  // namespace shoal::host::ctrd
