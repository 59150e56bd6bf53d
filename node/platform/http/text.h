// Words of HTTP. ASCII only: the locale of a process must not change a protocol.
#pragma once

#include "node/base/ascii.h"

#include <string>
#include <string_view>

namespace shoal::host::http {

// The name of a method or header, in lower case: RFC 9110 section 5.6.2.
[[nodiscard]] bool is_lower_token(std::string_view text);

}  // namespace shoal::host::http
