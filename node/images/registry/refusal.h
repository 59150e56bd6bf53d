// Turns a registry's refusal into an error that says what is wrong and what to do.
#pragma once

#include "node/images/registry/transfer.h"

#include <string>
#include <string_view>

namespace shoal::host::registry {

// `what` was asked for: "library/web:1".
[[nodiscard]] Trouble refusal(const Answer& answer, const std::string& what);

// The server's own explanation, as " (DENIED: ...)"; empty if it gives none.
[[nodiscard]] std::string quoted_reason(const Answer& answer);

// What {"errors":[{"code":..., "message":...}]} or a token server's JSON says; empty: nothing.
[[nodiscard]] std::string errors_in(std::string_view body);

}  // namespace shoal::host::registry
