// Quotes a path or another text of the user for a command that a message suggests.
#pragma once

#include <string>

namespace shoal::api {

// The text as one word of a POSIX shell, quoted only if it has to be.
[[nodiscard]] std::string shell_word(const std::string& text);

}  // namespace shoal::api
