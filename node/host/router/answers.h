// Answers of the API about the process as a whole, and functions that all answers use.
#pragma once

#include "node/base/result.h"
#include "node/host/core/node.h"
#include "node/host/http/message.h"

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

namespace shoal::host {

[[nodiscard]] http::Response answer(const nlohmann::json& body, int status = 200);
[[nodiscard]] http::Response error(Errc code, const std::string& message);
[[nodiscard]] http::Response error(const Error& why);

[[nodiscard]] nlohmann::json view_version();
[[nodiscard]] nlohmann::json view_status(const Node& node);
[[nodiscard]] nlohmann::json view_events(const EventLog& log, std::uint64_t since);

}  // namespace shoal::host
