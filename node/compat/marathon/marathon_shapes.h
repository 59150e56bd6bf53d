// Jobs and replicas as the JSON of Marathon.
#pragma once

#include "node/job/spec.h"
#include "node/platform/view/cluster_view.h"

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host::marathon {

// Batch jobs, scheduled jobs and hooks are not apps.
[[nodiscard]] bool is_app(const job::Spec& spec);

// Returns the app with its tasks. Variables, commands and the target of the health check can
// contain passwords, and are left out unless `shows_confidential`.
[[nodiscard]] nlohmann::json app_json(const ClusterView& cluster, const job::Spec& spec,
                                      bool shows_confidential);

// Returns the ID and the time of the last write of a job, even if that has removed it.
[[nodiscard]] nlohmann::json last_deployment(const ClusterView& cluster, const std::string& name);

}  // namespace shoal::host::marathon
