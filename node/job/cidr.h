// Address ranges in CIDR notation, for IPv4 and IPv6.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal::job {

// Returns the canonical form of an address or a range, such as "203.0.113.0/24" or
// "2001:db8::1/128". The bits below the prefix are cleared.
[[nodiscard]] std::optional<std::string> parse_cidr(std::string_view text);

}  // namespace shoal::job
