// Webhooks, and the delivery of the alerts that placement raises (placement/controllers/alerts.md).
#pragma once

#include "node/host/features/alerts/sender.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

class AlertsFeature : public Feature {
public:
    AlertsFeature(asio::io_context& loop, Node& node);

    void begin(Member& member) override;

    void end() override { sender_.reset(); }

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    // Only while the node is in a cluster.
    [[nodiscard]] AlertSender& sender() const { return *sender_; }

private:
    asio::io_context& loop_;
    Node& node_;
    std::shared_ptr<AlertSender> sender_;
};

}  // namespace shoal::host
