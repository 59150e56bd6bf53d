// Cores and bytes as people write them.
#pragma once

#include "node/base/ascii.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::api {

// "2", "1.5" or "1500m" cores, in thousandths of a core.
[[nodiscard]] std::optional<std::uint32_t> parse_cpus(std::string_view text);

// "512M", "1.5G", "4GiB" or bytes; the units are powers of 1024.
[[nodiscard]] std::optional<std::uint64_t> parse_memory(std::string_view text);

// No container starts with less. Who writes 512 for its memory means 512m.
inline constexpr std::uint64_t kLeastMemory = 1U << 20U;

// "0644": the mode of a file, as everybody writes it.
[[nodiscard]] std::string octal(std::uint32_t mode);

}  // namespace shoal::api
