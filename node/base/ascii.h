// String helpers: case, trimming, splitting, numbers and escapes. They know ASCII only, and the
// locale has no influence.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace shoal {

[[nodiscard]] inline std::string lower(std::string_view text) {
    std::string out{text};
    for (auto& c : out) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return out;
}

[[nodiscard]] inline std::string upper(std::string_view text) {
    std::string out{text};
    for (auto& c : out) {
        if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    }
    return out;
}

// Removes these characters from both ends. The result points into `text`.
[[nodiscard]] inline std::string_view trim(std::string_view text,
                                           std::string_view characters = " \t") {
    const auto first = text.find_first_not_of(characters);
    if (first == std::string_view::npos) return {};
    return text.substr(first, text.find_last_not_of(characters) - first + 1);
}

// Keeps empty parts: "a,,b" gives {"a", "", "b"}, and "" gives {""}. The parts point into `text`.
[[nodiscard]] inline std::vector<std::string_view> split(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    for (;;) {
        const auto end = text.find(separator);
        parts.push_back(text.substr(0, end));
        if (end == std::string_view::npos) return parts;
        text.remove_prefix(end + 1);
    }
}

// Empty parts at the beginning get no separator.
[[nodiscard]] inline std::string join(const std::vector<std::string>& parts,
                                      std::string_view separator) {
    std::string out;
    for (const auto& part : parts) {
        if (!out.empty()) out += separator;
        out += part;
    }
    return out;
}

// Two lowercase digits for each byte.
[[nodiscard]] inline std::string hex_encode(std::span<const std::uint8_t> bytes) {
    constexpr std::string_view kLowerHex = "0123456789abcdef";
    std::string out;
    for (const unsigned byte : bytes) {
        out += kLowerHex[byte >> 4U];
        out += kLowerHex[byte & 15U];
    }
    return out;
}

// Percent-encodes everything except letters, digits and `kept`. The default suits one component of
// a URL (RFC 3986 section 2.3).
[[nodiscard]] inline std::string url_escaped(std::string_view text,
                                             std::string_view kept = "-._~") {
    constexpr std::string_view kUpperHex = "0123456789ABCDEF";
    std::string out;
    for (const char c : text) {
        if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
            kept.find(c) != std::string_view::npos) {
            out += c;
        } else {
            const unsigned byte = static_cast<unsigned char>(c);
            out += {'%', kUpperHex[byte >> 4U], kUpperHex[byte & 15U]};
        }
    }
    return out;
}

// The whole text must be one number that fits the type. `base` applies to integers.
template <class Number = std::uint64_t>
[[nodiscard]] std::optional<Number> parse_number(std::string_view text,
                                                 [[maybe_unused]] int base = 10) {
    Number number{};
    const auto* end = text.data() + text.size();
    std::from_chars_result parsed{};
    if constexpr (std::is_integral_v<Number>) {
        parsed = std::from_chars(text.data(), end, number, base);
    } else {
        parsed = std::from_chars(text.data(), end, number);
    }
    if (parsed.ec != std::errc{} || parsed.ptr != end) return std::nullopt;
    return number;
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
