// Functions that the routes of the API share: reading a request, and refusing one.
#pragma once

#include "node/host/router/call.h"
#include "node/platform/http/message.h"

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host {

// A boolean of the query; false if it is not there, `bare` if it has no value.
[[nodiscard]] Result<bool> flag_of(const http::Request& request, const std::string& name,
                                   bool bare = true);

// What the query asks of a write.
[[nodiscard]] Result<WriteOptions> write_options_of(const http::Request& request);

// Malformed: not a JSON object.
[[nodiscard]] Result<nlohmann::json> body_of(const http::Request& request);

[[nodiscard]] http::Response not_found(const std::string& what, const std::string& hint = "",
                                       Cause cause = {});
[[nodiscard]] http::Response nothing_at(const std::string& path);
[[nodiscard]] http::Response bad_method(const http::Request& request);

}  // namespace shoal::host
