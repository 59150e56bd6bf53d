// The part of a status text that a caller may see who may not see the job's variables.
#pragma once

#include <string>
#include <string_view>

namespace shoal::host {

inline constexpr std::string_view kHiddenText = "(hidden)";

// A text about a replica, a run or a release can quote a command or its output. This keeps the
// clauses at its beginning that are known to be shoal's own words, and replaces all from the first
// other clause on with kHiddenText. The wording of another release is therefore hidden at worst.
[[nodiscard]] std::string public_text(std::string_view text);

}  // namespace shoal::host
