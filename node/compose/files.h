// Configs and secrets: what the file declares of them, and how a service has them.
#pragma once

#include "node/base/result.h"
#include "node/compose/interpolate.h"
#include "node/compose/reading.h"
#include "node/job/files.h"

#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::compose {

// Whether a mode is a decimal number, as JSON writes it: 288 is 0440. A number that would set
// unusual special bits, such as 644 or 1777, was meant to be octal.
[[nodiscard]] bool is_decimal_mode(const Value& value);

// 0444, 0o444, "444" or 292.
[[nodiscard]] std::optional<std::uint32_t> read_mode(const Value& value, Problems& problems);

// The files of a service: its `configs`, then its `secrets`. `root`: the whole Compose file.
[[nodiscard]] std::vector<job::File> read_files(const Value& service, const Value& root,
                                                const Variables& variables, const FileReader& read,
                                                Problems& problems);

}  // namespace shoal::compose
