// `shoal kv watch`: values as they are and as they change.
#pragma once

#include "cli/frame/context.h"

#include <string>

namespace shoal::cli {

// The API's path of a value.
[[nodiscard]] std::string key_path(const std::string& key);

// Prints a line for each value below the prefix, then one for each change, until it is stopped.
[[nodiscard]] Outcome<Exit> watch_values(Context& context, const std::string& prefix);

}  // namespace shoal::cli
