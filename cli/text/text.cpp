#include "cli/text/text.h"

#include "node/api/shell_word.h"

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr bool is_continuation(unsigned char c) {
    return (c & 0xC0U) == 0x80U;
}

// The length of the Unicode bidirectional control character that `text` begins with, or 0.
std::size_t direction_mark_at(std::string_view text) {
    if (text.starts_with("\xD8\x9C")) return 2;  // U+061C
    if (text.size() < 3 || text[0] != '\xE2') return 0;
    const auto last = static_cast<unsigned char>(text[2]);
    // U+200E, U+200F and U+202A to U+202E; U+2066 to U+2069.
    const bool is_mark =
        text[1] == '\x80' && (last == 0x8E || last == 0x8F || (last >= 0xAA && last <= 0xAE));
    const bool is_isolate = text[1] == '\x81' && last >= 0xA6 && last <= 0xA9;
    return is_mark || is_isolate ? 3 : 0;
}

}  // namespace

std::string trimmed(std::string_view text) {
    return std::string{trim(text, " \t\r\n\v\f")};
}

std::string printable(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const auto mark = direction_mark_at(text);
        out += mark == 0 ? text.front() : '?';
        text.remove_prefix(mark == 0 ? 1 : mark);
    }
    for (std::size_t i = 0; i < out.size(); ++i) {
        const auto c = static_cast<unsigned char>(out[i]);
        const bool c1 = i + 1 < out.size() && c == 0xC2 &&
                        static_cast<unsigned char>(out[i + 1]) < 0xA0;  // U+0080 to U+009F
        if (c1) out[i++] = '?';
        if (c1 || c < 0x20 || c == 0x7F) out[i] = c == '\t' ? ' ' : '?';
    }
    return out;
}

std::size_t columns(std::string_view text) {
    return static_cast<std::size_t>(std::count_if(text.begin(), text.end(), [](char c) {
        return !is_continuation(static_cast<unsigned char>(c));
    }));
}

std::string wrapped(std::string_view text, std::size_t width) {
    std::vector<std::string> lines;
    for (const auto paragraph : split(text, '\n')) {
        std::string line;
        for (const auto word : split(paragraph, ' ')) {
            if (!line.empty() && columns(line) + 1 + columns(word) > width) {
                lines.push_back(std::move(line));
                line.clear();
            }
            if (!line.empty()) line += ' ';
            line += word;
        }
        lines.push_back(std::move(line));
    }
    return join(lines, "\n");
}

std::string shortened(std::string_view text, std::size_t width) {
    if (columns(text) <= width) return std::string{text};
    std::string out;
    std::size_t taken = 0;
    for (const char c : text) {
        if (!is_continuation(static_cast<unsigned char>(c)) && ++taken >= width) break;
        out.push_back(c);
    }
    return out + "…";
}

std::string shell_line(const std::vector<std::string>& words) {
    std::vector<std::string> out;
    out.reserve(words.size());
    for (const auto& word : words) {
        out.push_back(api::shell_word(word));
    }
    return join(out, " ");
}

}  // namespace shoal::cli
