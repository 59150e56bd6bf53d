// The values of `shoal kv`, as the JSON of docs/reference/api.md.
#pragma once

#include "node/platform/view/cluster_view.h"

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host {

[[nodiscard]] nlohmann::json view_values(const ClusterView& cluster, const std::string& prefix);
// Without a value if that is forgotten, or the version deletes the key.
[[nodiscard]] nlohmann::json view_version(const ClusterView& cluster, const std::string& key,
                                          const store::Version& version);
[[nodiscard]] std::optional<nlohmann::json> view_value(const ClusterView& cluster,
                                                       const std::string& key);

}  // namespace shoal::host
