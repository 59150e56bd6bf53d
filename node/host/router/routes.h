// The API of docs/reference/api.md: from a request to the function of its route (route_table.h),
// here or on another node.
#pragma once

#include "node/host/router/call.h"
#include "node/host/router/response_filter.h"
#include "node/host/router/route_table.h"

#include <asio/io_context.hpp>

#include <memory>
#include <string>
#include <utility>

namespace shoal::host {

class AuditLog;
class TokenWatch;

class Routes {
public:
    Routes(asio::io_context& loop, Node& node, Features& features, std::shared_ptr<AuditLog> audit);

    void handle(const http::Request& request, const Respond& to_client);

private:
    [[nodiscard]] Respond stamping(const Respond& respond) const;
    [[nodiscard]] Ask asking();
    [[nodiscard]] Respond filtering(const Caller& caller, const Route& route, Respond respond);
    void relay(const Caller& caller, http::Request request, const std::string& name,
               const Respond& pass_on);
    void answer_here(const Caller& caller, const http::Request& request, const Respond& respond);

    asio::io_context& loop_;
    Node& node_;
    Features& features_;
    std::shared_ptr<AuditLog> audit_;
    std::shared_ptr<TokenWatch> tokens_;
    std::map<std::string, FieldRule> rules_;  // made when the first access token needs them
    // Answers hold this weakly: some are given while the node is taken apart.
    std::shared_ptr<Node*> alive_ = std::make_shared<Node*>(&node_);
};

}  // namespace shoal::host
