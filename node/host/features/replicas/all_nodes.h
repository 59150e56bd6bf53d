// Asks several nodes at once, on behalf of a caller.
#pragma once

#include "node/host/router/call.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace shoal::host {

using Responses = std::vector<http::Response>;

// Responds with an error, and returns false, if this node is not to ask the others.
[[nodiscard]] bool may_ask_all_nodes(const Call& call);

[[nodiscard]] std::set<NodeId> present_nodes(const placement::View& view);

// The same request for one node, without the parameters that concern all nodes.
[[nodiscard]] http::Request request_to(http::Request request, const NodeId& node);

// Calls `done` once, with a response for each request.
void ask_each(asio::io_context& loop, const Ask& ask, const std::vector<http::Request>& requests,
              std::function<void(const Responses&)> done);

// Returns the body, or adds the node to `missing` and returns an empty object.
[[nodiscard]] nlohmann::json body_from(const http::Response& response, const std::string& node,
                                       std::map<std::string, std::string>& missing);

// Appends the objects of the page's list to that of `out`, each with these further members.
void append_items(nlohmann::json& out, const nlohmann::json& page, const char* list,
                  const nlohmann::json& more);

}  // namespace shoal::host
