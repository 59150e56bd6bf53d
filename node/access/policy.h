// Decides which role may make which request. An endpoint of shoal's own API declares the permission
// that it requires, and the compatible APIs have tables here.
#pragma once

#include "node/access/grant.h"
#include "node/access/ownership.h"
#include "node/base/permission.h"

#include <optional>
#include <string>
#include <string_view>

namespace shoal::access {

struct Request {
    std::string_view method{};
    std::string_view path{};
    std::optional<Permission> permission{};  // declared by the endpoint, in shoal's own API
    std::string_view name{};                 // the parameter of that endpoint's path
    // This node has no such endpoint. It answers with an error, or relays the request.
    bool is_unknown_route = false;
    std::string_view api{};       // the compatible API that `path` is of; empty for shoal's own
    std::string_view listener{};  // the compatible API at which the caller is; likewise
    std::string_view project{};   // the query parameter of that name
    // Without it, only admin gets a permission that depends on the cluster state.
    const Inventory* inventory = nullptr;
};

// Denied: the grant lacks the required permission, or no permission is known for the request.
[[nodiscard]] Result<void> allow(const Grant& grant, const Request& request);

// Returns what `path` has in place of the parameter of a pattern such as "/v1/jobs/{name}", or
// nothing if it does not fit.
[[nodiscard]] std::optional<std::string> match_path(std::string_view path,
                                                    std::string_view pattern);

}  // namespace shoal::access
