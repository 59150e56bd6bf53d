// How nodes become members and stop being members: init, join, join tokens and the member list.
#pragma once

#include "node/api/endpoints/members.h"
#include "node/host/features/members/joiner.h"
#include "node/host/router/feature.h"

#include <asio/io_context.hpp>

#include <functional>
#include <string>
#include <vector>

namespace shoal::host {

using FoundingCallback = std::function<void(const OperationResult<api::CreatedCluster>&)>;

// Creates a cluster unless the node is in one, and completes a creation that was interrupted.
// Conflict: `demands_list`, and the node's cluster has a shared key.
void found_with_member_list(Node& node, bool demands_list, const FoundingCallback& done);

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
