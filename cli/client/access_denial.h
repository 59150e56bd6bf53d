// Recognizes the failures that an access token causes.
#pragma once

#include "cli/client/client.h"
#include "node/api/access_token.h"
#include "node/base/cause.h"

#include <string>
#include <utility>

namespace shoal::cli {

// True if the token is invalid or its role forbids the request, so that neither another attempt nor
// another node can succeed.
[[nodiscard]] inline bool is_access_denial(const Failure& failure) {
    return failure.exit == Exit::Failed && failure.cause == Cause::TokenRefused;
}

// Fails if the client has an access token that may not read `path`. Other errors are ignored.
inline Outcome<void> check_token_may_read(Client& client, std::string wanted, std::string path) {
    if (!client.settings().bearer.starts_with(api::kAccessTokenPrefix)) return {};
    const auto answer = client.call({.wanted = std::move(wanted), .path = std::move(path)});
    if (!answer && is_access_denial(answer.error())) return failed(answer.error());
    return {};
}

}  // namespace shoal::cli
