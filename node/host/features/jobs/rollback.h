// Carries out the plan of a rollback (placement/rules/rollback.h).
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"
#include "node/host/features/jobs/history_views.h"
#include "placement/rules/rollback.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host::jobs {

struct PreparedRollback {
    placement::RollbackPlan plan{};
    std::string project{};  // empty if only one job is rolled back
    std::map<std::string, placement::SecretRecord> secrets{};  // the stored ones that it restores
};

// Makes the plan, and gives the restored jobs their stored files and their time zones. Fails if a
// file, a secret or an image is gone, or if the cluster would not accept a job.
[[nodiscard]] OperationResult<PreparedRollback> prepare_rollback(
    const Member& member, const ReleaseHistory& history, const std::optional<job::ReleaseInfo>& to,
    bool with_secrets);

struct RolledBackJob {
    std::string name{};
    placement::RollbackAction action = placement::RollbackAction::Keep;
    WriteReceipt receipt{};
};

using RolledBackJobs = std::vector<RolledBackJob>;
using RollbackCallback = std::function<void(const OperationResult<RolledBackJobs>&)>;

struct RollbackRequest {
    Caller caller{};
    WriteOptions options{};
    job::ReleaseInfo release{};  // the release that the rollback makes
};

// Looks up all images of a prepared plan, and then writes it as a release of its project. A
// single job is written job by job.
void carry_out_rollback(Member& member, const RollbackRequest& request, PreparedRollback prepared,
                        const RollbackCallback& done);

// Puts the content of stored files back into the job, as a client would have sent it.
[[nodiscard]] OperationResult<void> inline_stored_files(const Sight& sight, job::Spec& spec);

}  // namespace shoal::host::jobs
