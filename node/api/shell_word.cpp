#include "node/api/shell_word.h"

#include <algorithm>
#include <cctype>
#include <string_view>

namespace shoal::api {
namespace {

bool needs_no_quotes(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view{"@%+=:,./_-"}.find(c) != std::string_view::npos;
}

}  // namespace

std::string shell_word(const std::string& text) {
    if (!text.empty() && std::ranges::all_of(text, needs_no_quotes)) return text;
    std::string out = "'";
    for (const char c : text) {
        out += c == '\'' ? std::string{"'\\''"} : std::string{c};
    }
    return out + "'";
}

}  // namespace shoal::api
