// Reads the secrets of a route's authentication: users, bearer tokens, and the keys of JWTs.
#pragma once

#include "node/gateway/render.h"

#include <string>
#include <string_view>

namespace shoal::host::gateway {

using shoal::gateway::Credentials;

// No error repeats a part of the text.
[[nodiscard]] Credentials read_users(const std::string& htpasswd);
[[nodiscard]] Credentials read_tokens(const std::string& lines);
// Accepts public keys and certificates as PEM, or a JSON web key set.
[[nodiscard]] Credentials read_jwt_keys(const std::string& text);

// `authorization` is the header of a request. This takes as long as the hash demands.
[[nodiscard]] bool is_valid_login(const std::string& htpasswd, std::string_view authorization);

}  // namespace shoal::host::gateway
