// `--env-kv PREFIX`: variables of a Compose file from the key-value store.
#pragma once

#include "cli/frame/context.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Returns a variable for each key directly below a prefix. A later prefix overrides an earlier one.
// Without prefixes, no node is asked.
Outcome<Environment> read_kv_variables(Context& context, const std::vector<std::string>& prefixes);

}  // namespace shoal::cli
