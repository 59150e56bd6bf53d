#include "node/catalog/zone.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

namespace shoal::catalog {
namespace {

using Groups = std::array<std::uint16_t, 8>;

// Reads groups that are separated by colons into `out`, from `at` on. Returns how many there were.
std::optional<std::size_t> read_groups(std::string_view text, std::size_t at, Groups& out) {
    std::size_t count = 0;
    while (!text.empty()) {
        const auto end = std::min(text.find(':'), text.size());
        if (at + count >= out.size()) return std::nullopt;
        const auto* stop = text.data() + end;
        const auto got = std::from_chars(text.data(), stop, out.at(at + count), 16);
        if (got.ec != std::errc{} || got.ptr != stop) return std::nullopt;
        ++count;
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return count;
}

// The groups of an IPv6 address; nothing: it is none.
std::optional<Groups> groups_of(std::string_view text) {
    Groups out{};
    const auto gap = text.find("::");
    const auto before = read_groups(text.substr(0, gap), 0, out);
    if (!before) return std::nullopt;
    if (gap == std::string_view::npos) return *before == 8 ? std::optional{out} : std::nullopt;
    const auto rest = text.substr(gap + 2);
    const auto after =
        rest.empty() ? std::size_t{0}
                     : static_cast<std::size_t>(std::count(rest.begin(), rest.end(), ':')) + 1;
    if (*before + after > 7 || !read_groups(rest, 8 - after, out)) return std::nullopt;
    return out;
}

}  // namespace

std::string reverse_name(const std::string& address) {
    if (!job::is_ip_address(address)) return {};
    std::string out;
    if (address.find(':') == std::string::npos) {
        for (std::string_view rest = address; !rest.empty();) {
            const auto end = std::min(rest.find('.'), rest.size());
            out.insert(0, std::string{rest.substr(0, end)} + ".");
            rest.remove_prefix(std::min(end + 1, rest.size()));
        }
        return out + "in-addr.arpa";
    }
    const auto groups = groups_of(address);
    if (!groups) return {};
    constexpr std::string_view kHex = "0123456789abcdef";
    for (auto left = groups->size(); left > 0; --left) {
        for (unsigned shift = 0; shift < 16; shift += 4) {
            out.push_back(kHex[(groups->at(left - 1) >> shift) & 15U]);
            out.push_back('.');
        }
    }
    return out + "ip6.arpa";
}

}  // namespace shoal::catalog
