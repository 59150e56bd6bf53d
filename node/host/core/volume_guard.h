// Delays the start of a container while the directory of one of its used volumes is missing. The
// runtime would create an empty one, which would then replace the standbys and the backups.
#pragma once

#include "node/host/sys/alarm.h"
#include "node/host/sys/disks.h"
#include "node/host/view/cluster_view.h"
#include "placement/model/container.h"

#include <asio/io_context.hpp>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace shoal::host {

class VolumeGuard {
public:
    struct Listener {
        // In this request, `external` marks exactly the volumes that must not be created.
        std::function<void(const placement::StartContainer&)> start{};
        std::function<void(const placement::ContainerId&, const std::string& reason)> waits{};
        std::function<void(const std::string&)> log_event{};
    };

    // The cluster must outlive this object. `root` is the directory of the volumes.
    VolumeGuard(asio::io_context& loop, const ClusterView& cluster, std::string root,
                std::shared_ptr<Disks> disks, Listener listener);

    // Passes the request on once all its used volumes exist, and at once if it has none.
    void start(placement::StartContainer request);
    void cancel(const placement::ContainerId& id);

private:
    struct PendingStart {
        PendingStart(placement::StartContainer given, asio::io_context& loop)
            : request(std::move(given)), retry(loop) {}

        placement::StartContainer request;
        Alarm retry;
        std::string reason;  // as last reported
    };

    using Pending = std::shared_ptr<PendingStart>;

    void check(const Pending& pending);
    void finish_check(const Pending& pending, const std::optional<job::VolumeId>& missing);

    asio::io_context& loop_;
    const ClusterView& cluster_;
    std::string root_;
    std::shared_ptr<Disks> disks_;
    Listener listener_;
    std::map<placement::ContainerId, Pending> pending_;  // Callbacks hold these weakly.
};

}  // namespace shoal::host
