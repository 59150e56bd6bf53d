// The rights of a caller, and the record of the access token that gives them.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::access {

enum class Role : std::uint8_t { Admin = 0, Deploy = 1, Read = 2, Service = 3 };

// A token with a role that this version does not know is invalid.
[[nodiscard]] constexpr bool valid(Role role) {
    return role <= Role::Service;
}

[[nodiscard]] std::string_view role_name(Role role);
[[nodiscard]] std::optional<Role> parse_role(std::string_view text);

inline constexpr std::size_t kTokenNameMax = 64;
inline constexpr std::size_t kScopesMax = 16;  // projects, and key prefixes
inline constexpr std::size_t kScopeBytesMax = 2048;

inline constexpr const char* kNoKeysOffered =
    "this API serves no values; append ',kv=PREFIX' or ',token' to the agent's setting 'face'";

// The default is the grant of a caller without an access token, whom its listener has admitted.
struct Grant {
    std::string name{};  // of the access token
    Role role = Role::Admin;
    std::vector<std::string> projects{};     // empty: all for admin and read, otherwise none
    std::vector<std::string> kv_prefixes{};  // empty: all keys for admin, otherwise none
    std::int32_t max_priority = 0;           // of the jobs of a deploy token
    bool has_no_keys = false;                // at a compatible API that offers none
    friend bool operator==(const Grant&, const Grant&) = default;

    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()

    [[nodiscard]] bool is_admin() const { return role == Role::Admin; }

    [[nodiscard]] bool covers_project(std::string_view project) const;
    [[nodiscard]] bool covers_job(std::string_view job_name) const;
    [[nodiscard]] bool covers_key(std::string_view key) const;
};

auto fields(Is<Grant> auto& v) {
    return std::tie(v.name, v.role, v.projects, v.kv_prefixes, v.max_priority, v.has_no_keys);
}

// Whether this entry of Grant::projects, such as "pr-*", covers all names with its prefix.
[[nodiscard]] bool is_project_pattern(std::string_view entry);
[[nodiscard]] bool has_project_pattern(const Grant& grant);

// A session of the web page is named "ui-", 8 hex digits, and the name of the token that has
// created it, if any.
[[nodiscard]] std::string session_name(std::string_view owner, std::string_view digits);
[[nodiscard]] bool is_session_name(std::string_view name);
[[nodiscard]] bool is_session_of(std::string_view name, std::string_view owner);

// Checks the grant of an access token. The error names the field.
[[nodiscard]] Result<void> validate(const Grant& grant);

// Limits a grant to the keys that are also below a listener's prefixes, if the listener has any.
[[nodiscard]] Grant with_key_limit(Grant grant, const std::vector<std::string>& prefixes);

// Returns Denied, with a message that names the token and its role.
[[nodiscard]] std::unexpected<Error> deny(const Grant& grant, const std::string& action);

// The form in which a relayed request carries the grant. Decoding validates it.
[[nodiscard]] Bytes encode_grant(const Grant& grant);
[[nodiscard]] Result<Grant> decode_grant(ByteView bytes);

struct TokenRecord {
    Grant grant{};
    Digest hash{};  // of the token's text, which is stored nowhere
    WallTime created{};
    WallTime expires{};  // 0: never
    friend bool operator==(const TokenRecord&, const TokenRecord&) = default;

    [[nodiscard]] bool has_expired(WallTime now) const { return expires.ms != 0 && now >= expires; }
};

auto fields(Is<TokenRecord> auto& v) {
    return std::tie(v.grant, v.hash, v.created, v.expires);
}

[[nodiscard]] Bytes encode_token_record(const TokenRecord& record);
[[nodiscard]] Result<TokenRecord> decode_token_record(ByteView bytes);

}  // namespace shoal::access
