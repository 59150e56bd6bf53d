// The logins whoever types the command has for registries: as Docker's command line keeps them, in
// its configuration or with a helper. Under sudo, root's come first, then the invoking user's.
#pragma once

#include "cli/frame/world.h"
#include "cli/text/json.h"

#include <chrono>
#include <string>

namespace shoal::cli {

// {user, password} or {identity_token}, for a request; null: none is known. What cannot be read,
// and a helper that fails or takes longer than `patience`, is told to `warned`: the image may be
// everybody's.
[[nodiscard]] Json docker_login(const World& world, const std::string& registry,
                                std::chrono::milliseconds patience, std::string& warned);

}  // namespace shoal::cli
