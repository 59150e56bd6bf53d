// The values of `shoal kv`, as the JSON of docs/reference/api.md.
#pragma once

#include "node/api/endpoints/values.h"
#include "node/platform/view/cluster_view.h"

#include <optional>
#include <string>

namespace shoal::host {

[[nodiscard]] std::vector<api::ValueLine> view_values(const ClusterView& cluster,
                                                      const std::string& prefix);
[[nodiscard]] api::PastValue view_version(const ClusterView& cluster, const std::string& key,
                                          const store::Version& version);
[[nodiscard]] std::optional<api::StoredValue> view_value(const ClusterView& cluster,
                                                         const std::string& key);

}  // namespace shoal::host
