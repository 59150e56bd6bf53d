// Plans a rollback that a user asks for. Nothing is written here.
#pragma once

#include "placement/model/view.h"
#include "placement/rules/release_record.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

enum class RollbackAction : std::uint8_t { Restore, Stop, Remove, Keep };

// "restore", "stop", "remove" or "keep"
[[nodiscard]] std::string_view to_string(RollbackAction action);

struct RollbackStep {
    std::string job{};
    RollbackAction action = RollbackAction::Keep;
    std::string reason{};  // why it is not restored, or a remark; may be empty
    job::Spec spec{};      // the job to write, with `release.restores`; only for Restore
};

struct RollbackPlan {
    job::ReleaseInfo from{};
    job::ReleaseInfo to{};
    std::vector<RollbackStep> steps{};  // one for each job, in the order of their actions
};

struct RollbackOptions {
    bool secrets = false;  // The jobs get the secrets that they had in the target.
    std::set<std::string> stored_secrets{};  // those that the caller restores; their users restart
    bool lacks_removed_jobs = false;  // A job of the target has been deleted with its history.
};

// `jobs` are the histories of one job or of all jobs of a project; each job must be in the view.
// Without `to`, the target is the newest earlier release that has not failed, and after a rollback
// the one before that. Conflict: there is none, or a version or a secret is no longer kept.
[[nodiscard]] Result<RollbackPlan> plan_rollback(const View& view,
                                                 const std::vector<JobHistory>& jobs,
                                                 const std::optional<job::ReleaseInfo>& to,
                                                 const RollbackOptions& options = {});

// The error for a job whose version of that release is no longer kept.
[[nodiscard]] Error missing_version(const std::string& job, const job::ReleaseInfo& release);

// Whether a write of the job would run a task such as a migration. runs_once() does not fit here:
// it includes workers without a restart policy, which have to be rolled back.
[[nodiscard]] bool is_one_off_task(const View& view, const ReleaseRecord& version);

}  // namespace shoal::placement
