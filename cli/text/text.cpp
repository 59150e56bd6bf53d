#include "cli/text/text.h"

#include <algorithm>
#include <cctype>

namespace shoal::cli {
namespace {

constexpr bool is_continuation(unsigned char c) {
    return (c & 0xC0U) == 0x80U;
}

bool needs_no_quotes(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view{"@%+=:,./_-"}.find(c) != std::string_view::npos;
}

std::string shell_word(const std::string& word) {
    if (!word.empty() && std::all_of(word.begin(), word.end(), needs_no_quotes)) return word;
    std::string out = "'";
    for (const char c : word) {
        out += c == '\'' ? std::string{"'\\''"} : std::string{c};
    }
    return out + "'";
}

}  // namespace

std::string trimmed(std::string_view text) {
    return std::string{trim(text, " \t\r\n\v\f")};
}

std::string printable(std::string_view text) {
    std::string out{text};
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
        out.push_back(shell_word(word));
    }
    return join(out, " ");
}

}  // namespace shoal::cli
