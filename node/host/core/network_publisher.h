// Publishes the subnet of this node and the addresses of its containers in the node's log.
#pragma once

#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"
#include "node/runtime/network_news.h"

#include <asio/io_context.hpp>

#include <functional>
#include <optional>
#include <utility>

namespace shoal::host {

class NetworkPublisher {
public:
    NetworkPublisher(asio::io_context& loop, std::function<void(agent::Input)> feed)
        : feed_(std::move(feed)), alarm_(loop) {}

    // The cluster must outlive this object.
    void update(const ClusterView& cluster, NetworkNews network);

    // Returns null before the first update.
    [[nodiscard]] const NetworkNews* latest() const { return network_ ? &*network_ : nullptr; }

private:
    void publish(const ClusterView& cluster);

    std::function<void(agent::Input)> feed_;
    std::optional<NetworkNews> network_;
    Alarm alarm_;
};

}  // namespace shoal::host
