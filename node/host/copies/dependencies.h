// What the parts of this folder use of their member.
#pragma once

#include "node/platform/http/client.h"
#include "node/platform/sys/disks.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/runtime.h"

#include <asio/io_context.hpp>

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::copies {

struct Dependencies {
    asio::io_context& loop;
    std::string volume_root{};
    std::shared_ptr<Disks> disks{};  // It is closed in the turn of the loop that destroys Copies.
    bool runs_containers = false;
    std::function<Runtime*()> runtime{};  // null while there is none
    std::function<const ClusterView&()> cluster{};
    std::function<void(agent::Input)> feed{};
    std::function<void(const NodeId&, const http::Request&, http::Forwarded)> ask{};
    std::function<void(const std::string&)> log_event{};
    // See VolumeMonitor::examine().
    std::function<void(std::vector<job::VolumeId>, std::function<void()>)> examine{};
};

}  // namespace shoal::host::copies
