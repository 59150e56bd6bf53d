// Reads which jobs are exempt from the isolation of projects. See docs/decisions/isolation.md.
#pragma once

#include "node/platform/view/cluster_view.h"

#include <string>
#include <vector>

namespace shoal::host::isolation {

// Keys of the shared map. A name follows each of the last three.
inline constexpr const char* kPrefix = "isolation/";
inline constexpr const char* kAllowedProjectPrefix = "isolation/project/";
inline constexpr const char* kAllowedJobPrefix = "isolation/job/";
inline constexpr const char* kMetadataJobPrefix = "isolation/metadata/";

[[nodiscard]] bool has_setting(const ClusterView& cluster, const std::string& key);

// Returns the rest of each key that has this prefix.
[[nodiscard]] std::vector<std::string> names_below(const ClusterView& cluster,
                                                   const std::string& prefix);

// Whether an administrator lets the job reach all replicas. A hook job follows its service.
[[nodiscard]] bool is_exempt(const ClusterView& cluster, const std::string& job);

// Whether the job's containers on this node may reach the cloud's metadata service.
[[nodiscard]] bool reads_metadata(const ClusterView& cluster, const std::string& job);

}  // namespace shoal::host::isolation
