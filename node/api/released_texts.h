// Agents up to 0.3.0 send and store sentences without codes. This is the only file that interprets
// their wording. That wording no longer changes, so a new sentence needs no entry here.
#pragma once

#include "node/base/status_text.h"

#include <string_view>

namespace shoal::api {

// Gives a code to a text that has none. Everything after the clauses that are known to be shoal's
// own counts as a quotation.
[[nodiscard]] StatusText with_code(StatusText status);

[[nodiscard]] Cause released_error_cause(std::string_view message);

// Returns the kind of the warnings that `shoal doctor` explains, and "other" for the rest.
[[nodiscard]] std::string_view released_warning_kind(std::string_view text);

}  // namespace shoal::api
