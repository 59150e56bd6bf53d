// Small things done to text on its way to and from a person.
#pragma once

#include "node/base/ascii.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::cli {

// A copy of the text without white space at both ends.
[[nodiscard]] std::string trimmed(std::string_view text);

// Tabs become blanks and other control characters '?': names and messages come from other machines,
// and an escape sequence in one must not drive the reader's terminal. Direction marks, which make
// one name look like another, count as control characters.
[[nodiscard]] std::string printable(std::string_view text);

// Broken at blanks into lines of at most `width` columns; a longer word has a line of its own,
// since a cut one cannot be copied. Line breaks in the text stay.
[[nodiscard]] std::string wrapped(std::string_view text, std::size_t width);

// The text, or what fits of it and an ellipsis. For lines that are drawn over.
[[nodiscard]] std::string shortened(std::string_view text, std::size_t width);

// How many columns the text takes on a terminal, one for each code point.
[[nodiscard]] std::size_t columns(std::string_view text);

// The words as one command line, quoted where a shell requires it.
[[nodiscard]] std::string shell_line(const std::vector<std::string>& words);

}  // namespace shoal::cli
