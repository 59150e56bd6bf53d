// The names of providers and of their secrets (docs/reference/providers.md).
#pragma once

#include "node/base/result.h"

#include <string_view>

namespace shoal::job {

// No job can name a secret with a colon.
inline constexpr std::string_view kProviderSecretPrefix = "provider:";

[[nodiscard]] inline Result<void> check_provider_name(std::string_view name) {
    const auto other = name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-");
    if (!name.empty() && name.size() <= 63 && other == std::string_view::npos) return {};
    return fail(Errc::Malformed,
                "the name of a provider has 1 to 63 lowercase letters, digits and hyphens");
}

[[nodiscard]] inline bool is_provider_secret(std::string_view secret) {
    return secret.starts_with(kProviderSecretPrefix) &&
           check_provider_name(secret.substr(kProviderSecretPrefix.size())).has_value();
}

}  // namespace shoal::job
