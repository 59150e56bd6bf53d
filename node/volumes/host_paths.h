// Keeps paths of the host inside the folders that --allow-bind names.
//
// Containers write to these folders, so any part of a path below one may be a symbolic link, and
// may become one at any moment. All functions block on the disk.
#pragma once

#include "node/base/result.h"

#include <string>
#include <vector>

namespace shoal::host::volumes {

// True if `path` is written as lying below an allowed folder, and is not itself allowed. Only such
// a path can lead anywhere that the administrator did not choose.
[[nodiscard]] bool needs_confinement(const std::string& path,
                                     const std::vector<std::string>& allowed);

// Returns `path` without links; its end need not exist. Denied: it is in no allowed folder.
[[nodiscard]] Result<std::string> resolve_allowed(const std::string& path,
                                                  const std::vector<std::string>& allowed);

// Mounts the file or folder that `path` leads to now on `pin`, which is created. Later changes of
// links do not affect it. Denied: as for resolve_allowed().
[[nodiscard]] Result<void> pin_allowed(const std::string& path,
                                       const std::vector<std::string>& allowed,
                                       const std::string& pin);

// Mounts the file or directory `subpath` of `root` on `pin`. With `create`, missing directories are
// created with the owner and the mode of `root`. Denied: a link is absolute, or leaves `root`.
[[nodiscard]] Result<void> pin_subpath(const std::string& root, const std::string& subpath,
                                       bool create, const std::string& pin);

// Writes to `pin` what /etc/timezone would contain, which Debian 13 no longer has. Returns false if
// that fails. If /etc/localtime is no link to a zone, the file is empty, so programs ignore it.
[[nodiscard]] bool write_zone_name(const std::string& pin);

// Unmounts and removes all pins in `folder`, and the folder. Never deletes what they lead to.
void remove_pins(const std::string& folder);

}  // namespace shoal::host::volumes
