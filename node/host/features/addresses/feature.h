// Floating addresses (placement/addresses/README.md). While the cluster has none, the feature has
// no socket, no link and no timer.
#pragma once

#include "node/host/router/feature.h"

#include <memory>

namespace shoal::host {

class GatewayFeature;

namespace addresses {
struct HostLinks;
}  // namespace addresses

class AddressesFeature : public Feature {
public:
    // The gateway must exist while the loop runs.
    AddressesFeature(asio::io_context& loop, Node& node, const GatewayFeature& gateway);
    ~AddressesFeature() override;
    AddressesFeature(const AddressesFeature&) = delete;
    AddressesFeature& operator=(const AddressesFeature&) = delete;

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    // Begins to move the address to this node.
    [[nodiscard]] Result<void> take_over(const std::string& name);

private:
    struct Drivers;

    void poll();
    void update(const addresses::HostLinks& links);
    [[nodiscard]] std::string gateway_fault(const std::string& name,
                                            const std::string& target) const;

    asio::io_context& loop_;
    Node& node_;
    const GatewayFeature& gateway_;
    std::shared_ptr<Drivers> drivers_;  // while the node is in a cluster
};

}  // namespace shoal::host
