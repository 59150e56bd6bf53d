// Removes from a response what the caller's role and projects do not cover. The router applies it
// to every read of a caller other than admin, so the routes themselves know nothing of roles.
#pragma once

#include "node/access/grant.h"
#include "node/host/http/message.h"
#include "node/host/view/cluster_view.h"

#include <string_view>

namespace shoal::host {

// `route` is the pattern of the GET route that has produced the response.
[[nodiscard]] http::Response filter_response(const access::Grant& grant, const ClusterView& cluster,
                                             std::string_view route, http::Response response);

}  // namespace shoal::host
