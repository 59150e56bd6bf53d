// Converts one value of a flag of `shoal run` to the JSON that the API takes.
#pragma once

#include "cli/text/json.h"
#include "node/base/result.h"

#include <string>

namespace shoal::cli {

[[nodiscard]] Result<Json> parse_number_flag(const std::string& word);

// Returns milliseconds. A number alone counts seconds, as in `docker run --stop-timeout`.
[[nodiscard]] Result<Json> parse_duration_flag(const std::string& word);

// "data:/data:ro"
[[nodiscard]] Result<Json> parse_volume_flag(const std::string& word);

// The line is one hook for the container's shell.
[[nodiscard]] Result<Json> parse_hook_flag(const std::string& line);

// "nginx.conf:/etc/nginx/nginx.conf": the job gets a copy of the local file.
[[nodiscard]] Result<Json> parse_config_flag(const std::string& word);

// "db-password", or Docker's "source=db-password,target=password,uid=70,mode=0400".
[[nodiscard]] Result<Json> parse_secret_flag(const std::string& word);

[[nodiscard]] Result<Json> parse_route_flag(const std::string& word);

}  // namespace shoal::cli
