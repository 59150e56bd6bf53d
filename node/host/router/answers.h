// Builds the responses of the API: JSON bodies, errors, and the list of ignored parameters.
#pragma once

#include "node/api/responses/codec.h"
#include "node/base/result.h"
#include "node/host/core/operation.h"
#include "node/platform/http/message.h"

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::host {

[[nodiscard]] http::Response answer(const nlohmann::json& body, int status = 200);

// Answers with a struct of node/api/responses, or with a list of them.
[[nodiscard]] http::Response typed_answer(auto body) {
    return answer(api::write_response(std::move(body)));
}

[[nodiscard]] http::Response error(Errc code, const std::string& message,
                                   const std::string& hint = "", Cause cause = {});
[[nodiscard]] http::Response error(const Error& why);
[[nodiscard]] http::Response error(const OperationError& why);

// Tells the client which parts of its request had no effect, in the header X-Shoal-Ignored.
[[nodiscard]] http::Response with_ignored(http::Response response,
                                          const std::vector<std::string>& names);

}  // namespace shoal::host
