// Reads and validates routes, and derives what they leave unsaid.
#pragma once

#include "node/base/result.h"
#include "node/job/spec.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace shoal::job {

inline constexpr std::size_t kRoutesMax = 256;
inline constexpr std::uint32_t kRouteWeightMax = 10'000;
// HAProxy sends a fixed response from one buffer of 16 KiB, which also holds its headers.
inline constexpr std::size_t kFixedBodyMax = 12'000;
inline constexpr std::string_view kAnyHost = "*";

// Reads "HOST[:PORT][/PATH]". The result is not validated.
[[nodiscard]] Result<Route> parse_route(std::string_view text);

// Returns the host in lower case and without a final dot.
[[nodiscard]] std::string normalized_host(std::string_view host);

// Whether the text is a normalized host name, without a wildcard.
[[nodiscard]] bool is_route_host(std::string_view host);

// "shop.example.com/api". An exact path ends with "$", and a prefix with "*".
[[nodiscard]] std::string route_label(const Route& route);

struct Rate {
    std::uint32_t count = 0;
    char unit = 's';  // 's', 'm' or 'h'
};

[[nodiscard]] std::optional<Rate> parse_rate(std::string_view text);

[[nodiscard]] bool has_auth(const Route& route);
[[nodiscard]] bool is_key_url(const std::string& jwt_keys);

// An error begins with the name of the key that is wrong.
[[nodiscard]] Result<void> validate(const Route& route);
[[nodiscard]] Result<void> validate_routes(const Spec& spec);

// Returns `port` unless it is 0, and else the job's only TCP port. The ports of the image count
// only if the job declares none.
[[nodiscard]] Result<std::uint16_t> route_port(const Spec& spec, std::uint16_t port);

[[nodiscard]] std::set<std::string> route_secrets(const Route& route);
// Includes those of the routes that a rollback would restore.
[[nodiscard]] std::set<std::string> route_secrets(const Spec& spec);

// Sets the state of a job that replaces `before`, which may be null. The weight overrides stay
// unless a weight of the routes has changed.
void carry_route_state(Spec& spec, const Spec* before, WallTime now);

[[nodiscard]] std::size_t text_size(const Route& route);

}  // namespace shoal::job
