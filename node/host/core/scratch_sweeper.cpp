#include "node/host/core/scratch_sweeper.h"

#include "node/volumes/scratch.h"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace shoal::host {

void ScratchSweeper::adopt(const std::vector<placement::ContainerReport>& containers,
                           const placement::Ledger& ledger) {
    if (root_.empty()) return;
    for (const auto& report : containers) {
        if (report.state == placement::ContainerState::Running) adopted_.insert(report.id);
    }
    using Found = Result<std::vector<placement::ContainerId>>;
    disks_->run(
        {root_, "listing scratch volumes"},
        [root = root_]() -> Found { return volumes::list_scratch(root); },
        [this, &ledger, weak = std::weak_ptr{alive_}](const Found& found) {
            if (weak.expired() || !found) return;
            replicas_.insert(found->begin(), found->end());
            sweep(ledger);
        });
}

void ScratchSweeper::note(const placement::StartContainer& request) {
    for (const auto& mount : request.container.mounts) {
        if (mount.kind == job::MountKind::Scratch) replicas_.insert(replica_id(request.id));
    }
}

void ScratchSweeper::note(const placement::ContainerReport& report) {
    if (report.state != placement::ContainerState::Running) adopted_.erase(report.id);
}

void ScratchSweeper::sweep(const placement::Ledger& ledger) {
    std::erase_if(replicas_, [&](const placement::ContainerId& replica) {
        const auto is_of_replica = [&](const auto& id) { return replica_id(id) == replica; };
        if (ledger.find(replica) != nullptr || std::ranges::any_of(adopted_, is_of_replica)) {
            return false;
        }
        const auto directory = volumes::scratch_directory(root_, replica);
        disks_->run(
            {directory, "deleting scratch volumes"},
            [directory] { return volumes::remove_scratch(directory); },
            [](const Result<void>& removed) {
                if (!removed) spdlog::warn("{}", removed.error().detail);
            });
        return true;
    });
}

}  // namespace shoal::host
