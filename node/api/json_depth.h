// Copying, comparing and printing JSON recurse, so its depth is checked before it is used.
#pragma once

#include <cstddef>
#include <string_view>

namespace shoal::api {

// The most levels of lists and objects that the body of a request may have.
inline constexpr std::size_t kBodyLevelsMax = 32;

[[nodiscard]] inline bool is_deeper_than(std::string_view json, std::size_t levels_max) {
    std::size_t level = 0;
    bool in_text = false;
    for (std::size_t i = 0; i < json.size(); ++i) {
        const char c = json[i];
        if (in_text && c == '\\') {
            ++i;
        } else if (c == '"') {
            in_text = !in_text;
        } else if (!in_text && (c == '[' || c == '{')) {
            if (++level > levels_max) return true;
        } else if (!in_text && (c == ']' || c == '}') && level > 0) {
            --level;
        }
    }
    return false;
}

}  // namespace shoal::api
