// The one table that says which role may make which request, for shoal's own API and for the
// compatible APIs.
#pragma once

#include "node/access/grant.h"
#include "node/access/ownership.h"

#include <optional>
#include <string>
#include <string_view>

namespace shoal::access {

// The route of a request for which this node has none. It is answered with an error, or relayed.
inline constexpr std::string_view kUnknownRoute = "{unknown}";

struct Request {
    std::string_view method{};
    std::string_view path{};
    // The pattern that the router has matched, which the table must list exactly. If it is empty,
    // the first row that fits the path counts.
    std::string_view route{};
    std::string_view api{};       // the compatible API that `path` is of; empty for shoal's own
    std::string_view listener{};  // the compatible API at which the caller is; likewise
    std::string_view project{};   // the query parameter of that name
    // Without it, only admin gets a permission that depends on the cluster state.
    const Inventory* inventory = nullptr;
};

// Denied: the grant lacks the permission that the table requires, or the table has no such request.
[[nodiscard]] Result<void> allow(const Grant& grant, const Request& request);

// Returns what `path` has in place of the parameter of a pattern such as "/v1/jobs/{name}", or
// nothing if it does not fit.
[[nodiscard]] std::optional<std::string> match_path(std::string_view path,
                                                    std::string_view pattern);

}  // namespace shoal::access
