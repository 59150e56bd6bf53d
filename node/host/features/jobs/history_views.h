// The history of a job or a project as JSON (docs/reference/api.md, "Release history").
#pragma once

#include "node/api/endpoints/releases.h"
#include "node/host/core/operation.h"
#include "node/platform/view/cluster_view.h"
#include "placement/rules/release_record.h"
#include "placement/rules/rollback.h"

#include <string>
#include <vector>

namespace shoal::host {

struct ReleaseHistory {
    std::string project{};  // empty for the history of one job
    std::vector<placement::JobHistory> jobs{};
    std::vector<job::ReleaseInfo> releases{};  // the newest first
};

// `name` is a job, or else a project. With a slash at its end it is always a project.
[[nodiscard]] OperationResult<ReleaseHistory> history_of(const ClusterView& cluster,
                                                         const std::string& name);

[[nodiscard]] std::vector<api::PastRelease> view_history(const ClusterView& cluster,
                                                         const ReleaseHistory& history);

// Conflict: one of the two versions of a job is no longer kept.
[[nodiscard]] Result<api::ReleaseDiff> view_release_diff(const ReleaseHistory& history,
                                                         const job::ReleaseInfo& from,
                                                         const job::ReleaseInfo& to,
                                                         bool show_values);

[[nodiscard]] api::RollbackPlan view_rollback(const ClusterView& cluster,
                                              const ReleaseHistory& history,
                                              const placement::RollbackPlan& plan,
                                              bool show_values);

// The jobs that were deleted with their history. Hook jobs are left out, because no rollback
// restores one.
[[nodiscard]] std::vector<std::string> jobs_removed_since(const ClusterView& cluster,
                                                          const std::string& project,
                                                          const job::ReleaseInfo& since);

}  // namespace shoal::host
