// Functions that the routes of the API share: reading a request, and answering a write.
#pragma once

#include "node/host/router/call.h"
#include "node/platform/http/message.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

namespace shoal::host {

// A number of the query; 0 if it is not there, nothing if it is no number.
[[nodiscard]] std::optional<std::uint64_t> number_of(const http::Request& request,
                                                     const std::string& name);

// The same for milliseconds, which may also be given as a duration: "1500" or "1.5s".
[[nodiscard]] std::optional<std::uint64_t> milliseconds_of(const http::Request& request,
                                                           const std::string& name);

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

// `label` is the field that names what was written: "name" or "key". `more` has further fields.
[[nodiscard]] http::Response answer_write(const OperationResult<WriteReceipt>& written,
                                          const std::string& label, const std::string& name,
                                          const nlohmann::json& more = nlohmann::json::object());

// The body of that answer.
[[nodiscard]] nlohmann::json receipt_json(const WriteReceipt& written, const std::string& label,
                                          const std::string& name);

// Returns a callback that answers the call with answer_write().
[[nodiscard]] WriteCallback answering(const Call& call, const std::string& label,
                                      const std::string& name);

}  // namespace shoal::host
