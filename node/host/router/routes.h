// The API of docs/reference/api.md: from a request to the function of its route (route_table.h),
// here or on another node.
#pragma once

#include "node/host/features/images/passed_pulls.h"
#include "node/host/features/images/pulls.h"
#include "node/host/router/call.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>

namespace shoal::host {

class Routes {
public:
    Routes(asio::io_context& loop, Node& node, Directory& directory, Leases& leases)
        : loop_(loop), node_(node), directory_(directory), leases_(leases), pulls_(node.clock()) {}

    void handle(const http::Request& request, const Respond& respond);

private:
    [[nodiscard]] Respond stamping(const Respond& respond) const;
    void relay(http::Request request, const std::string& name, const Respond& pass_on);
    void answer_here(const http::Request& request, const Respond& respond);

    asio::io_context& loop_;
    Node& node_;
    Directory& directory_;
    Leases& leases_;
    Pulls pulls_;
    PassedPulls passed_pulls_;
    // Answers hold this weakly: some are given while the node is taken apart.
    std::shared_ptr<Node*> alive_ = std::make_shared<Node*>(&node_);
};

}  // namespace shoal::host
