// The state of releases as JSON (docs/reference/api.md, "Read a job").
#pragma once

#include "node/host/view/cluster_view.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// Sets `release` to the state and a summary, unless the job's release is current.
void add_release_line(const placement::View& view, const job::Spec& spec, nlohmann::json& out);

// Completes `release` in the answer for one job, and adds `before`.
void add_release_details(const ClusterView& cluster, const job::Spec& spec, nlohmann::json& out);

// Adds a pause or a failure to the details of the replicas that it concerns.
void add_release_to_slots(const placement::View& view, const job::Spec& spec,
                          nlohmann::json& slots);

// Lists the releases that are not current.
[[nodiscard]] nlohmann::json view_releases(const placement::View& view);

}  // namespace shoal::host
