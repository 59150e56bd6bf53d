// Checks the release of a project as a whole, and writes it as one.
#pragma once

#include "node/api/endpoints/release_writes.h"
#include "node/host/core/access.h"
#include "node/host/core/member.h"

namespace shoal::host::jobs {

struct ReleaseRequest {
    Caller caller{};
    // Its jobs come from prepare_submission(), or are stored ones that return or restart.
    agent::ClientRelease release{};
    std::set<std::string> submitted{};  // the former, whose images are not pinned yet
    // The highest release of these jobs that the client has seen, if it has made its plan from
    // them.
    std::optional<std::uint64_t> based_on{};
    bool dry_run = false;
};

struct ReleaseReceipt {
    WriteReceipt written{};
    std::map<std::string, std::vector<std::string>> unkept{};  // by job; see apply_images()
    std::vector<api::RoomRemark> room{};

    [[nodiscard]] WriteReceipt of_job(const ClusterView& cluster, const std::string& name) const;
};

using ReleaseCallback = std::function<void(const OperationResult<ReleaseReceipt>&)>;

void release_project(Member& member, ReleaseRequest request, const ReleaseCallback& done);

}  // namespace shoal::host::jobs
