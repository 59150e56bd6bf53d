// Logins at registries as requests carry them: {user, password} or {identity_token}.
#pragma once

#include "node/base/result.h"
#include "node/images/registry/registry.h"

#include <nlohmann/json.hpp>

namespace shoal::host {

// Malformed: says which member is wrong.
[[nodiscard]] Result<registry::Login> parse_login(const nlohmann::json& login);

}  // namespace shoal::host
