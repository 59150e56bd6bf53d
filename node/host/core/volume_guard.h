// Delays the start of a container while one of its volumes is lost, or may have been taken over.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "placement/model/container.h"

#include <asio/io_context.hpp>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>

namespace shoal::host {

class VolumeMonitor;

// What a user has to decide about a volume of that node, with the commands; empty if nothing.
[[nodiscard]] std::string volume_decision(const placement::View& view, const NodeId& node,
                                          const job::VolumeId& id,
                                          const placement::VolumeRecord& record);

class VolumeGuard {
public:
    struct Listener {
        // In this request, `external` marks exactly the volumes that must not be created.
        std::function<void(const placement::StartContainer&)> start{};
        std::function<void(const placement::ContainerId&, const std::string& reason)> waits{};
        std::function<void(const std::string&)> log_event{};
    };

    // The cluster and the monitor must outlive this object. Only volumes need the monitor.
    VolumeGuard(asio::io_context& loop, const ClusterView& cluster, VolumeMonitor* monitor,
                Listener listener);

    // Passes the request on once its used volumes are ready, and at once if it has none.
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
    void finish_check(const Pending& pending);

    asio::io_context& loop_;
    const ClusterView& cluster_;
    VolumeMonitor* monitor_;
    Listener listener_;
    std::map<placement::ContainerId, Pending> pending_;  // Callbacks hold these weakly.
};

}  // namespace shoal::host
