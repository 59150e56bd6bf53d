// The text form of a join token for a cluster with a member list:
//
//     shoal2-<base64url of {cluster ID, token ID, secret, checksum}>
//
// The text is a secret. The checksum only detects typing errors.
#pragma once

#include "node/base/id.h"
#include "node/base/result.h"
#include "trust/records.h"
#include "trust/tickets.h"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::trust {

inline constexpr std::string_view kJoinTokenPrefix = "shoal2-";

struct JoinToken {
    ClusterId cluster{};
    TokenId id = 0;
    std::array<std::uint8_t, kTokenSecretBytes> secret{};
};

[[nodiscard]] std::string format_join_token(const JoinToken& token);

// Whether the text starts like such a token, after any white space.
[[nodiscard]] bool is_join_token(std::string_view text);

// Ignores surrounding white space. No error repeats a part of the text.
[[nodiscard]] Result<JoinToken> parse_join_token(std::string_view text);

}  // namespace shoal::trust
