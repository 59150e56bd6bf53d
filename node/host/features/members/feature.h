// How nodes become members and stop being members: init, join, join tokens and the member list.
#pragma once

#include "node/host/features/members/joiner.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

#include <string>
#include <vector>

namespace shoal::host {

class MembersFeature : public Feature {
public:
    // The node must outlive the feature.
    MembersFeature(asio::io_context& loop, Node& node);

    [[nodiscard]] Joiner& joiner() { return joiner_; }

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;

private:
    Joiner joiner_;
};

}  // namespace shoal::host
