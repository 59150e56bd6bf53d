// The exemptions from the isolation of projects: an administrator's settings, and legacy access.
#pragma once

#include "node/host/router/feature.h"

#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

namespace isolation {
class LegacyKeeper;
}  // namespace isolation

class IsolationFeature : public Feature {
public:
    IsolationFeature(asio::io_context& loop, Node& node);

    void begin(Member& member) override;

    void end() override { keeper_.reset(); }

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;

private:
    asio::io_context& loop_;
    Node& node_;
    std::shared_ptr<isolation::LegacyKeeper> keeper_;
};

}  // namespace shoal::host
