// One request to the API, as the function behind its route gets it (route_table.h).
#pragma once

#include "node/host/core/access.h"
#include "node/host/core/node.h"
#include "node/platform/http/message.h"

#include <asio/io_context.hpp>

#include <functional>
#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host {

class Features;

// Called exactly once, within the function of the route or later.
using Respond = std::function<void(http::Response)>;

// Handles a further request, with the credentials that it has.
using Ask = std::function<void(const http::Request&, const Respond&)>;

struct Call {
    const http::Request& request;  // lives as long as the function runs: what answers later copies
    std::string name;              // what the path has in the place of {name}
    nlohmann::json body;           // an object, where the route says what is in it; else null
    const Caller& caller;          // lives as long as the request
    Node& node;
    asio::io_context& loop;
    Features& features;
    Respond respond;
    Ask ask{};

    // Of routes that are for nodes in a cluster.
    [[nodiscard]] Member& member() const { return *node.member(); }

    [[nodiscard]] const Clock& clock() const { return node.clock(); }
};

}  // namespace shoal::host
