// The state of releases as JSON (docs/reference/api.md, "Read a job").
#pragma once

#include "node/api/endpoints/jobs.h"
#include "node/api/warning.h"
#include "node/platform/view/cluster_view.h"

namespace shoal::host {

// Returns the state and a summary, unless the job's release is current.
[[nodiscard]] std::optional<api::ReleaseLine> unfinished_release(const placement::View& view,
                                                                 const job::Spec& spec);

// Adds `release` and `before` to a job whose slots are set.
void add_release_details(const ClusterView& cluster, const job::Spec& spec, WallTime now,
                         api::JobStatus& out);

// Adds a pause or a failure to the details of the replicas that it concerns.
void add_release_to_slots(const placement::View& view, const job::Spec& spec,
                          std::vector<api::Slot>& slots);

// Lists the releases that are not current.
[[nodiscard]] std::vector<api::JobRelease> view_releases(const placement::View& view);

[[nodiscard]] api::ReleaseFailure view_failure(const ClusterView& cluster,
                                               const placement::ReleaseVerdict& verdict,
                                               const StatusText& reason);

// The releases that make no progress, and the changes that a failure has left undone.
[[nodiscard]] api::Warnings release_warnings(const placement::View& view);

// The secrets that have lost their new value because another command followed their release.
[[nodiscard]] api::Warnings reverted_secret_warnings(const ClusterView& cluster);

}  // namespace shoal::host
