// The files and folders of the host that a Compose file mounts.
#pragma once

#include "node/compose/loader/findings.h"
#include "node/compose/yaml/reading.h"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::compose {

// Whether the source of a mount is a path, and not the name of a volume.
[[nodiscard]] bool is_path(std::string_view source);

// The path without "./" and without a slash at its end.
[[nodiscard]] std::string plain_path(const std::string& path);

// Whether one path is the other, or lies in it.
[[nodiscard]] bool overlap(const std::string& a, const std::string& b);

// The options of "SOURCE:TARGET:ro,z" as ",ro,z,".
[[nodiscard]] std::string options_of(const std::string& text);

// Files and folders of the host that some service of the file may write to, as paths from the
// file's folder. Who reads there wants to see it.
[[nodiscard]] std::set<std::string> written_places(const Value& root, const FileReader& read);

// Removes the findings about `create_host_path` where the source exists, because the key has no
// effect there. A finding stays if one of the `ignored` paths names it.
void forget_existing_host_paths(const Value& root, const StatusReader& status,
                                const std::vector<Path>& ignored, std::vector<Finding>& findings);

}  // namespace shoal::compose
