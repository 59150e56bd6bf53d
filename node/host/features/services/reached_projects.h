// A preview or another team may register the same service names as production. The isolation of
// projects would make calls to their replicas fail, so the lists for a container leave them out.
#pragma once

#include "node/host/features/services/known_services.h"

#include <set>
#include <string>

namespace shoal::host {

// The projects whose containers a caller can connect to. It is empty if there is no limit.
using ReachedProjects = std::set<std::string>;

[[nodiscard]] ReachedProjects projects_reached_by(const ClusterView& cluster,
                                                  const std::string& job);

// Whether replicas of several projects have registered the service.
[[nodiscard]] bool spans_projects(const catalog::Service& service);

// `node_address` is that of the instance's node, where everybody reaches published ports.
[[nodiscard]] bool is_reached(const ReachedProjects& reached, const catalog::Instance& instance,
                              const std::string& node_address);

}  // namespace shoal::host
