// The text of an access token: "shoal-access-NAME-SECRET", where SECRET is 64 hexadecimal digits.
#pragma once

#include <cstddef>
#include <string_view>

namespace shoal::api {

inline constexpr std::string_view kAccessTokenPrefix = "shoal-access-";
inline constexpr std::size_t kAccessSecretBytes = 32;

// Returns the name in the token, or an empty string if the text is not an access token.
[[nodiscard]] constexpr std::string_view access_token_name(std::string_view text) {
    constexpr std::size_t kFixed = kAccessTokenPrefix.size() + 1 + 2 * kAccessSecretBytes;
    if (!text.starts_with(kAccessTokenPrefix) || text.size() <= kFixed) return {};
    return text.substr(kAccessTokenPrefix.size(), text.size() - kFixed);
}

}  // namespace shoal::api
