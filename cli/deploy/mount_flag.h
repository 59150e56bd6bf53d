// `shoal run --mount`, in Docker's syntax.
#pragma once

#include "cli/text/json.h"
#include "node/base/result.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns the mounts as the API takes them. Errors quote nothing, because of passwords.
[[nodiscard]] Result<Json> parse_mount_flags(const std::vector<std::string>& texts);

}  // namespace shoal::cli
