// `shoal route logs`: the requests at the gateways of all nodes.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// An empty `host` selects all requests.
Outcome<Exit> print_route_logs(Context& context, const std::string& host, bool follow);

}  // namespace shoal::cli
