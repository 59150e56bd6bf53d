#include "node/catalog/zone.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

namespace shoal::catalog {
namespace {

// The groups of an IPv6 address; nothing: it is none.
std::optional<std::array<std::uint16_t, 8>> groups_of(std::string_view text) {
    std::array<std::uint16_t, 8> out{};
    const auto gap = text.find("::");
    const auto read = [&](std::string_view part, std::size_t at) -> std::optional<std::size_t> {
        std::size_t count = 0;
        while (!part.empty()) {
            const auto end = std::min(part.find(':'), part.size());
            if (at + count >= out.size()) return std::nullopt;
            const auto* stop = part.data() + end;
            const auto got = std::from_chars(part.data(), stop, out.at(at + count), 16);
            if (got.ec != std::errc{} || got.ptr != stop) return std::nullopt;
            ++count;
            part.remove_prefix(std::min(end + 1, part.size()));
        }
        return count;
    };
    const auto before = read(text.substr(0, gap), 0);
    if (!before) return std::nullopt;
    if (gap == std::string_view::npos) return *before == 8 ? std::optional{out} : std::nullopt;
    const auto rest = text.substr(gap + 2);
    const auto after =
        rest.empty() ? std::size_t{0}
                     : static_cast<std::size_t>(std::count(rest.begin(), rest.end(), ':')) + 1;
    if (*before + after > 7 || !read(rest, 8 - after)) return std::nullopt;
    return out;
}

}  // namespace

std::string reverse_name(const std::string& address) {
    if (!job::is_ip_address(address)) return {};
    std::string out;
    if (address.find(':') == std::string::npos) {
        for (std::string_view rest = address; !rest.empty();) {
            const auto end = std::min(rest.find('.'), rest.size());
            out = std::string{rest.substr(0, end)} + "." + out;
            rest.remove_prefix(std::min(end + 1, rest.size()));
        }
        return out + "in-addr.arpa";
    }
    const auto groups = groups_of(address);
    if (!groups) return {};
    constexpr std::string_view kHex = "0123456789abcdef";
    for (auto group = groups->rbegin(); group != groups->rend(); ++group) {
        for (unsigned shift = 0; shift < 16; shift += 4) {
            out.push_back(kHex[(*group >> shift) & 15U]);
            out.push_back('.');
        }
    }
    return out + "ip6.arpa";
}

}  // namespace shoal::catalog
