#include "node/job/cidr.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <array>
#include <vector>

namespace shoal::job {
namespace {

using AddressGroups = std::vector<std::uint32_t>;

constexpr std::size_t kIpv6Groups = 8;

// Other programs read a number with a leading zero as octal, so it is refused.
std::optional<AddressGroups> ipv4_groups(std::string_view text) {
    AddressGroups out;
    for (const auto part : split(text, '.')) {
        const auto number = parse_number<std::uint8_t>(part);
        if (!number || (part.size() > 1 && part.starts_with('0'))) return std::nullopt;
        out.push_back(*number);
    }
    return out.size() == 4 ? std::optional{out} : std::nullopt;
}

bool append_hex_groups(std::string_view text, AddressGroups& out) {
    if (text.empty()) return true;
    for (const auto part : split(text, ':')) {
        const auto number = parse_number<std::uint16_t>(part, 16);
        if (!number || part.size() > 4) return false;
        out.push_back(*number);
    }
    return true;
}

std::optional<AddressGroups> ipv6_groups(std::string_view text) {
    const auto gap = text.find("::");
    AddressGroups out;
    AddressGroups tail;
    if (!append_hex_groups(text.substr(0, gap), out)) return std::nullopt;
    if (gap != std::string_view::npos) {
        if (!append_hex_groups(text.substr(gap + 2), tail)) return std::nullopt;
        if (out.size() + tail.size() >= kIpv6Groups) return std::nullopt;
        out.resize(kIpv6Groups - tail.size());
        out.insert(out.end(), tail.begin(), tail.end());
    }
    return out.size() == kIpv6Groups ? std::optional{out} : std::nullopt;
}

// Only trailing zeros are shortened, which keeps the form unique.
std::string ipv6_text(AddressGroups groups) {
    while (!groups.empty() && groups.back() == 0) {
        groups.pop_back();
    }
    std::vector<std::string> parts;
    for (const auto group : groups) {
        std::array<char, 4> digits{};
        parts.emplace_back(digits.data(),
                           std::to_chars(digits.begin(), digits.end(), group, 16).ptr);
    }
    return join(parts, ":") + (groups.size() == kIpv6Groups ? "" : "::");
}

}  // namespace

std::optional<std::string> parse_cidr(std::string_view text) {
    const auto slash = text.find('/');
    const auto address = text.substr(0, slash);
    const bool is_ipv6 = address.find(':') != std::string_view::npos;
    auto groups = is_ipv6 ? ipv6_groups(address) : ipv4_groups(address);
    const int width = is_ipv6 ? 16 : 8;
    const std::uint8_t bits = is_ipv6 ? 128 : 32;
    const auto prefix = slash == std::string_view::npos
                            ? std::optional{bits}
                            : parse_number<std::uint8_t>(text.substr(slash + 1));
    if (!groups || !prefix || *prefix > bits) return std::nullopt;
    int left = *prefix;
    std::vector<std::string> decimals;
    for (auto& group : *groups) {
        const auto cleared = static_cast<unsigned>(width - std::clamp(left, 0, width));
        group = group >> cleared << cleared;
        left -= width;
        decimals.push_back(std::to_string(group));
    }
    return (is_ipv6 ? ipv6_text(*groups) : join(decimals, ".")) + "/" + std::to_string(*prefix);
}

}  // namespace shoal::job
