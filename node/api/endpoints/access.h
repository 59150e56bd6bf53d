// Access tokens.
#pragma once

#include "node/api/endpoints/common.h"

namespace shoal::api {

struct AccessToken {
    std::string name{};
    std::string role{};
    std::vector<std::string> projects{};
    std::vector<std::string> kv{};
    std::int32_t max_priority = 0;
    std::string created{};
    std::string expires{};
    bool expired = false;
};

SHOAL_SCHEMA("AccessToken", AccessToken, ROW(name), ROW(role), ROW(projects), ROW(kv),
             ROW(max_priority).if_set(), ROW(created), ROW(expires).if_set(), ROW(expired));

inline constexpr Endpoint<std::vector<AccessToken>> kListAccessTokens{
    "GET", "/v1/access", Permission::Administer, "lists the access tokens, without their secrets"};

inline constexpr std::uint64_t kTokenLifetimeMaxMs = 3650 * 86'400'000ULL;
inline constexpr const char* kExpectedTokenLifetime = "expected a duration from 1ms to 3650d";

struct NewAccessToken {
    std::string role{};
    std::vector<std::string> projects{};
    std::vector<std::string> kv{};
    std::int32_t max_priority = 0;
    std::optional<std::int64_t> lifetime_ms{};
};

SHOAL_FIELDS(NewAccessToken, ROW(role), ROW(projects).optional(), ROW(kv).optional(),
             ROW(max_priority).if_set().may_be_negative(),
             ROW(lifetime_ms)
                 .fractional_duration()
                 .at_most(kTokenLifetimeMaxMs)
                 .expects(kExpectedTokenLifetime));

// A repeated request would have another secret, so the client cannot choose a submission ID.
struct AcksQuery {
    std::optional<std::uint32_t> acks{};
};

SHOAL_FIELDS(AcksQuery, ROW(acks));

struct AddedAccessToken {
    Written written{};
    AccessToken details{};
    std::string token{};
};

SHOAL_FIELDS(AddedAccessToken, FLAT(written), FLAT(details), ROW(token));

inline constexpr Endpoint<AddedAccessToken, NewAccessToken, AcksQuery> kAddAccessToken{
    "POST", "/v1/access/{name}", Permission::Administer,
    "creates an access token and returns it once"};

struct RemovedAccessToken {
    Written written{};
    std::string name{};
    std::vector<std::string> services{};  // the services that the token has registered
};

SHOAL_FIELDS(RemovedAccessToken, FLAT(written), ROW(name), ROW(services).optional());

inline constexpr Endpoint<RemovedAccessToken, None, WriteQuery> kRemoveAccessToken{
    "DELETE", "/v1/access/{name}", Permission::Administer, "removes an access token"};

}  // namespace shoal::api
