#include "node/images/registry/headers.h"

#include "node/base/ascii.h"
#include "node/platform/http/text.h"

namespace shoal::host::registry {

bool Headers::add(std::string_view line) {
    bytes_ += line.size();
    if (bytes_ > kBytesMax) return false;
    if (line.starts_with("HTTP/")) {
        lines_.clear();
        return true;
    }
    while (line.ends_with('\n') || line.ends_with('\r')) {
        line.remove_suffix(1);
    }
    const auto colon = line.find(':');
    if (colon == std::string_view::npos) return true;
    lines_.emplace_back(lower(trim(line.substr(0, colon))), trim(line.substr(colon + 1)));
    return true;
}

std::string_view Headers::get(std::string_view name) const {
    for (const auto& [known, value] : lines_) {
        if (known == name) return value;
    }
    return {};
}

std::vector<std::string_view> Headers::all(std::string_view name) const {
    std::vector<std::string_view> out;
    for (const auto& [known, value] : lines_) {
        if (known == name) out.emplace_back(value);
    }
    return out;
}

std::optional<std::uint64_t> part_begin(std::string_view content_range) {
    constexpr std::string_view kUnit = "bytes ";
    if (!lower(content_range).starts_with(kUnit)) return std::nullopt;
    const auto range = trim(content_range.substr(kUnit.size()));
    const auto dash = range.find('-');
    if (dash == std::string_view::npos) return std::nullopt;
    return parse_number(range.substr(0, dash));
}

std::string media_type(std::string_view content_type) {
    return lower(trim(content_type.substr(0, content_type.find(';'))));
}

std::string presentable(std::string_view text, std::size_t length_max) {
    std::string out;
    for (const char c : text.substr(0, length_max)) {
        out += c >= ' ' && c <= '~' ? c : '?';
    }
    if (text.size() > length_max) out += "...";
    return out;
}

}  // namespace shoal::host::registry
