// How far an answer can be trusted: when the node made it, and whose news it may lack.
#pragma once

#include "node/host/core/node.h"
#include "node/platform/http/message.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// The object with the members `as_of` and `silent`.
[[nodiscard]] nlohmann::json dated(const Node& node, nlohmann::json object);

// The answer with the same in headers, which name the first few of the silent and count all.
[[nodiscard]] http::Response stamped(const Node& node, http::Response response);

}  // namespace shoal::host
