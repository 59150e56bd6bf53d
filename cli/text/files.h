// Reading what a person names: a file, or "-" for standard input.
#pragma once

#include "node/base/result.h"

#include <istream>
#include <string>

namespace shoal::cli {

// The API takes no body above 1 MiB, except that of a job.
inline constexpr std::size_t kInputMax = 1U << 20U;

[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t limit = kInputMax);
[[nodiscard]] Result<std::string> read_all(std::istream& in, std::size_t limit = kInputMax);

}  // namespace shoal::cli
