// Text in which the case of ASCII letters does not matter. The locale has no influence.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal {

[[nodiscard]] inline std::string lower(std::string_view text) {
    std::string out{text};
    for (auto& c : out) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return out;
}

// Reads the booleans of YAML and of Go: true, t, yes, y, on, 1 and false, f, no, n, off, 0.
[[nodiscard]] inline std::optional<bool> parse_bool(std::string_view text) {
    const auto word = lower(text);
    for (const char* known : {"true", "t", "yes", "y", "on", "1"}) {
        if (word == known) return true;
    }
    for (const char* known : {"false", "f", "no", "n", "off", "0"}) {
        if (word == known) return false;
    }
    return std::nullopt;
}

}  // namespace shoal
