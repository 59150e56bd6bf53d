#include "node/network/dns/near.h"

#include "node/base/ascii.h"

#include <algorithm>
#include <string_view>
#include <strings.h>

namespace shoal::host::dns {
namespace {

// Takes the next word off the text. It is empty at the end.
std::string_view take_word(std::string_view& text, std::string_view separators) {
    text.remove_prefix(std::min(text.find_first_not_of(separators), text.size()));
    const auto word = text.substr(0, text.find_first_of(separators));
    text.remove_prefix(word.size());
    return word;
}

bool has_name(std::string_view names, const std::string& name) {
    for (auto one = take_word(names, " \t"); !one.empty(); one = take_word(names, " \t")) {
        if (one.size() == name.size() && ::strncasecmp(one.data(), name.data(), one.size()) == 0) {
            return true;
        }
    }
    return false;
}

// A name has the first address of each family that the file gives it.
std::optional<catalog::Records> find_in_hosts(std::string_view hosts, const std::string& name) {
    const bool is_reverse = name.ends_with(".arpa");
    catalog::Records out;
    for (auto line = take_word(hosts, "\n"); !line.empty(); line = take_word(hosts, "\n")) {
        line = line.substr(0, line.find('#'));
        const auto address = take_word(line, " \t");
        if (is_reverse && catalog::reverse_name(std::string{address}) == name) {
            out.name = lower(take_word(line, " \t"));
            return out;
        }
        const auto is_same_family = [&](const std::string& other) {
            return (other.find(':') == std::string::npos) ==
                   (address.find(':') == std::string_view::npos);
        };
        if (has_name(line, name) && std::ranges::none_of(out.addresses, is_same_family)) {
            out.addresses.emplace_back(address);
        }
    }
    if (out.addresses.empty()) return std::nullopt;
    return out;
}

}  // namespace

std::optional<catalog::Records> Near::find(const std::string& name,
                                           const std::string& domain) const {
    const auto without = [&](const std::string& suffix) -> std::optional<catalog::Records> {
        if (!name.ends_with(suffix)) return std::nullopt;
        const auto rest = name.substr(0, name.size() - suffix.size());
        const auto found = zone.find(rest);
        return found == zone.end() ? find_in_hosts(hosts, rest) : found->second;
    };
    if (auto found = without("")) return found;
    if (auto found = without("." + project + "." + domain)) return found;
    // A slot is "0.web.shop" in the file, in whichever project the container is.
    const bool is_slot = name.find_first_of("0123456789") == 0;
    return is_slot ? without("." + domain) : std::nullopt;
}

bool Near::reserves(const std::string& name) const {
    if (reserved.empty()) return false;
    for (std::size_t at = 0; at != std::string::npos; at = name.find('.', at + 1)) {
        if (reserved.contains(name.substr(at))) return true;
    }
    return false;
}

}  // namespace shoal::host::dns
