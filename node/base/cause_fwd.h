// Declares Cause (cause.h) for headers, so that a new cause rebuilds only the code that names one.
#pragma once

#include <cstdint>
#include <string_view>

namespace shoal {

enum class Cause : std::uint8_t;

[[nodiscard]] bool valid(Cause cause);
[[nodiscard]] Cause if_unknown(Cause cause);

// The spelling of the API, such as "port-in-use". That of Unknown is empty.
[[nodiscard]] std::string_view to_string(Cause cause);

// Returns Other for a word of a newer release.
[[nodiscard]] Cause parse_cause(std::string_view word);

}  // namespace shoal
