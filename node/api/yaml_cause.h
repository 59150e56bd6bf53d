// Why the YAML parser gave up, in words of the file: it speaks of tokens and maps, and what people
// see is a colon, a tab or a line too far to the right.
#pragma once

#include <string>
#include <string_view>

namespace shoal::api {

// A character that looks like a space, or like nothing, and is ordinary text to YAML.
struct OddSpace {
    std::string_view bytes{};
    std::string_view name{};
};

// The one that the text begins with, if any.
[[nodiscard]] const OddSpace* odd_space_at(std::string_view text);

// Returns `said`, the message of the parser, if no cause is known. Lines and columns count from 1.
[[nodiscard]] std::string yaml_cause(const std::string& text, int line, int column,
                                     const std::string& said);

}  // namespace shoal::api
