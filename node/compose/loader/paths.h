// Paths that stand in a file, as texts: no disk is asked.
#pragma once

#include "node/compose/loader/keys.h"
#include "node/compose/yaml/value.h"

#include <string>

namespace shoal::compose {

// "shop/base.yaml" -> "shop"; empty for a file of this folder.
[[nodiscard]] std::string folder_of(const std::string& path);

// A path as whoever is in `folder` names it, as seen from where `folder` is. Absolute ones, "~" and
// addresses of other machines stay.
[[nodiscard]] std::string path_from(const std::string& folder, const std::string& path);

// "~" or "~/photos".
[[nodiscard]] bool is_in_home(const std::string& path);

// The path with `home` in the place of its "~". Other paths stay, and all do if `home` is empty.
[[nodiscard]] std::string expand_home(const std::string& path, const std::string& home);

// All relative paths in a part of a Compose file, which lead from `folder`, as seen from where that
// is. `path`: where in the file the part stands.
void lead_from(Value& part, Path path, const std::string& folder);

}  // namespace shoal::compose
