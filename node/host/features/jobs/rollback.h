// Carries out the plan of a rollback (placement/rules/rollback.h).
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/member.h"
#include "placement/rules/rollback.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host::jobs {

// Gives the restored jobs their stored files and their time zones. Fails if a file or an image is
// gone, or if the cluster would not accept a job.
[[nodiscard]] OperationResult<placement::RollbackPlan> prepare_rollback(
    const Member& member, placement::RollbackPlan plan);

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

// Looks up all images of a prepared plan, and then writes one job after another.
void carry_out_rollback(Member& member, const RollbackRequest& request,
                        placement::RollbackPlan plan, const RollbackCallback& done);

}  // namespace shoal::host::jobs
