// Deletes the scratch volumes of replicas that this node no longer has.
#pragma once

#include "node/platform/sys/disks.h"
#include "placement/model/container.h"
#include "placement/model/ledger.h"

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {

class ScratchSweeper {
public:
    ScratchSweeper(std::string root, std::shared_ptr<Disks> disks)
        : root_(std::move(root)), disks_(std::move(disks)) {}

    // Finds and sweeps the volumes that an earlier agent left. `containers` is the runtime's first
    // list. The ledger must outlive this object.
    void adopt(const std::vector<placement::ContainerReport>& containers,
               const placement::Ledger& ledger);

    void note(const placement::StartContainer& request);
    void note(const placement::ContainerReport& report);

    // Call this whenever a claim or a job changes. A job that is created again may reuse the IDs
    // of its replicas, and these must not find the old files.
    void sweep(const placement::Ledger& ledger);

private:
    std::string root_;
    std::shared_ptr<Disks> disks_;
    std::set<placement::ContainerId> replicas_;
    // Containers that still run since before the agent started. If the ledger was lost, they have
    // no promise.
    std::set<placement::ContainerId> adopted_;
    std::shared_ptr<bool> alive_ = std::make_shared<bool>();
};

}  // namespace shoal::host
