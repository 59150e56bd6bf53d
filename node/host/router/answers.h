// Builds the responses of the API: JSON bodies, errors, and the list of ignored parameters.
#pragma once

#include "node/api/endpoints/common.h"
#include "node/base/result.h"
#include "node/host/core/operation.h"
#include "node/platform/http/message.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host {

[[nodiscard]] http::Response answer(const nlohmann::json& body, int status = 200);

[[nodiscard]] api::Written written_of(const WriteReceipt& receipt);

// Returns a callback that sends the error of a write, or `body` with the fields of its receipt.
[[nodiscard]] WriteCallback answering_write(std::function<void(http::Response)> respond,
                                            nlohmann::json body);

[[nodiscard]] http::Response error(Errc code, const std::string& message,
                                   const std::string& hint = "", Cause cause = {});
[[nodiscard]] http::Response error(const Error& why);
[[nodiscard]] http::Response error(const OperationError& why);

// Tells the client which parts of its request had no effect, in the header X-Shoal-Ignored.
[[nodiscard]] http::Response with_ignored(http::Response response,
                                          const std::vector<std::string>& names);

}  // namespace shoal::host
