// The backends of one route, with its guards.
#pragma once

#include "node/gateway/render.h"

#include <string>

namespace shoal::gateway {

struct RouteInputs {
    const Entry& entry;
    const RouteServers& servers;
    const Credentials& credentials;
    const Settings& settings;
    const std::string* maintenance_page = nullptr;  // null: the host is not in maintenance
    bool has_certificate = false;
};

// The backend that serves N.HOST of a route with `replica_hosts`.
[[nodiscard]] std::string replica_backend(const Entry& entry);

// Adds the route's backends and files.
void render_route(const RouteInputs& inputs, Config& out);

}  // namespace shoal::gateway
