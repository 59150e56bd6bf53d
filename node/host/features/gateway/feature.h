// The gateway: routes, certificates and guards, served by HAProxy (docs/decisions/gateway.md).
#pragma once

#include "node/host/router/feature.h"
#include "node/platform/http/server.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

namespace gateway {
class Supervisor;
}  // namespace gateway

class GatewayFeature : public Feature {
public:
    GatewayFeature(asio::io_context& loop, Node& node);

    // `make` returns a server of the API without listeners. It is called if the setting `ui` is
    // set.
    void serve_api_with(std::function<std::unique_ptr<http::HttpServer>()> make) {
        make_api_server_ = std::move(make);
    }

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

    // These two are only for a node that is in a cluster.
    [[nodiscard]] const gateway::Supervisor& supervisor() const { return *supervisor_; }

    [[nodiscard]] std::string metrics() const;

private:
    asio::io_context& loop_;
    Node& node_;
    std::function<std::unique_ptr<http::HttpServer>()> make_api_server_;
    std::shared_ptr<gateway::Supervisor> supervisor_;
};

}  // namespace shoal::host
