#include "node/compose/fields/ports.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/job/port_range.h"
#include "node/job/text.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::compose {
namespace {

constexpr std::string_view kForm =
    "[ADDRESS:][PORT[-PORT]:]PORT[-PORT][/tcp|/udp] with ports from 1 to 65535";

constexpr std::string_view kIpv4Alone =
    "ports can be published only on IPv4 addresses; omit the address to publish on all of them";

using Range = job::PortSpan;

std::optional<Range> parse_range(std::string_view text) {
    const auto dash = text.find('-');
    const auto first = parse_number<std::uint16_t>(text.substr(0, dash));
    const auto last =
        dash == std::string_view::npos ? first : parse_number<std::uint16_t>(text.substr(dash + 1));
    if (!first || !last || *first == 0 || *last < *first) return std::nullopt;
    return Range{.first = *first, .last = *last};
}

struct Wish {
    std::string host_ip{};
    std::optional<Range> host{};
    Range container{};
    job::Protocol protocol = job::Protocol::Tcp;
    std::string app_protocol{};
};

// Digits, dots, colons: what an address may be made of. The node takes it apart.
bool is_address(std::string_view text) {
    return !text.empty() &&
           text.find_first_not_of("0123456789abcdefABCDEF.:") == std::string_view::npos;
}

// A host port that the node chooses.
bool is_any_port(std::string_view text) {
    return text.empty() || text == "0";
}

// "127.0.0.1:8000" or "[::1]:8000" or "::1:8000" or "8000"; the address and the port may be empty.
bool parse_host(std::string_view text, Wish& wish) {
    const auto colon = text.rfind(':');
    auto port = text;
    if (colon != std::string_view::npos) {
        auto ip = text.substr(0, colon);
        port = text.substr(colon + 1);
        if (ip.starts_with('[') && ip.ends_with(']')) ip = ip.substr(1, ip.size() - 2);
        if (!ip.empty() && !is_address(ip)) return false;
        wish.host_ip = ip;
    }
    if (is_any_port(port)) return true;
    wish.host = parse_range(port);
    return wish.host.has_value();
}

std::optional<Wish> parse_short(std::string_view text) {
    Wish wish;
    if (const auto slash = text.rfind('/'); slash != std::string_view::npos) {
        const auto protocol = job::parse_protocol(text.substr(slash + 1));
        if (!protocol) return std::nullopt;
        wish.protocol = *protocol;
        text = text.substr(0, slash);
    }
    const auto colon = text.rfind(':');
    const auto container =
        parse_range(colon == std::string_view::npos ? text : text.substr(colon + 1));
    if (!container) return std::nullopt;
    wish.container = *container;
    if (colon != std::string_view::npos && !parse_host(text.substr(0, colon), wish)) {
        return std::nullopt;
    }
    return wish;
}

std::optional<Wish> read_long(const Value& value, Problems& problems) {
    Wish wish;
    const auto range = [&](const Value& from, const char* key) -> std::optional<Range> {
        auto out = from.is_scalar() ? parse_range(from.text) : std::nullopt;
        if (!out) problems.unfit(from, key, "a port from 1 to 65535");
        return out;
    };
    const auto* target = value.find("target");
    if (target == nullptr) {
        problems.add(value.mark, "ports: 'target' (the container port) is missing");
        return std::nullopt;
    }
    const auto container = range(*target, "target");
    if (!container) return std::nullopt;
    wish.container = *container;
    if (const auto* published = value.find("published");
        published != nullptr && !(published->is_scalar() && is_any_port(published->text))) {
        wish.host = range(*published, "published");
        if (!wish.host) return std::nullopt;
    }
    if (const auto* ip = value.find("host_ip"); ip != nullptr && !is_empty_text(*ip)) {
        if (!ip->is_scalar() || !is_address(ip->text)) {
            problems.unfit(*ip, "host_ip", "an address of the node, such as 127.0.0.1");
            return std::nullopt;
        }
        wish.host_ip = ip->text;
    }
    if (const auto* said = value.find("protocol")) {
        const auto protocol = job::parse_protocol(said->text);
        if (!protocol) {
            problems.unfit(*said, "protocol", "tcp or udp");
            return std::nullopt;
        }
        wish.protocol = *protocol;
    }
    if (const auto* protocol = value.find("app_protocol")) {
        wish.app_protocol = read_text(*protocol, "app_protocol", problems).value_or("");
    }
    return wish;
}

// Returns the parts of `wish` that `known` does not say already.
std::vector<job::PortWish> without(const job::PortWish& wish, const job::PortWish& known) {
    const auto own = job::span_at(wish.container_port, wish);
    const auto other = job::span_at(known.container_port, known);
    if (!own.overlaps(other)) return {wish};
    const std::uint32_t first = std::max(own.first, other.first);
    if (job::part_of_range(wish, first - own.first, 1) !=
        job::part_of_range(known, first - other.first, 1)) {
        return {wish};
    }
    std::vector<job::PortWish> out;
    if (own.first < first) out.push_back(job::part_of_range(wish, 0, first - own.first));
    if (other.last < own.last) {
        const std::uint32_t after = other.last + 1U;
        out.push_back(job::part_of_range(wish, after - own.first, own.last + 1U - after));
    }
    return out;
}

// Compose files of several parts say the same twice, and mean it once.
std::vector<job::PortWish> new_parts(const job::PortWish& wish,
                                     const std::vector<job::PortWish>& known) {
    std::vector<job::PortWish> out{wish};
    for (const auto& one : known) {
        for (const auto& part : std::exchange(out, {})) {
            const auto rest = without(part, one);
            out.insert(out.end(), rest.begin(), rest.end());
        }
    }
    return out;
}

void add(std::vector<job::PortWish>& out, const Wish& wish, Mark mark, Problems& problems) {
    // "8000-8010:80" is any free one.
    const bool chooses = wish.host && wish.container.size() == 1 && wish.host->size() > 1;
    if (wish.host && !chooses && wish.host->size() != wish.container.size()) {
        problems.add(mark, "ports: " + std::to_string(wish.host->size()) + " host ports for " +
                               std::to_string(wish.container.size()) +
                               " container ports; both ranges must have the same length");
        return;
    }
    const job::PortWish first{.host_ip = wish.host_ip,
                              .host_port = wish.host ? wish.host->first : std::uint16_t{0},
                              .container_port = wish.container.first,
                              .protocol = wish.protocol,
                              .host_port_last = chooses ? wish.host->last : std::uint16_t{0}};
    for (auto& port : new_parts(job::part_of_range(first, 0, wish.container.size()), out)) {
        if (out.size() == job::kPortsMax) {
            problems.add(mark,
                         "ports: more than 256 entries in one service; write consecutive ports as "
                         "a range, FIRST-LAST");
            return;
        }
        const auto rival = std::find_if(out.begin(), out.end(), [&](const auto& one) {
            return job::want_same_host_port(one, port);
        });
        if (rival != out.end()) {
            problems.add(mark, "ports: host port " +
                                   std::to_string(std::max(port.host_port, rival->host_port)) +
                                   " is published twice, for two different container ports");
        }
        out.push_back(std::move(port));
    }
}

bool any_on_host(const Value& ports) {
    return std::any_of(ports.items.begin(), ports.items.end(),
                       [](const Value& port) { return at(port, "mode").text == "host"; });
}

}  // namespace

Ports read_ports(const Value& value, Path path, Problems& problems) {
    Ports out{.on_host = any_on_host(value)};
    if (value.kind != Value::Kind::List && is_said(value)) {
        problems.unfit(value, "ports", "a list");
    }
    for (std::size_t at = 0; at < value.items.size(); ++at) {
        const auto& item = value.items[at];
        std::optional<Wish> wish;
        if (item.kind == Value::Kind::Map) {
            wish = read_long(item, problems);
        } else {
            if (item.is_scalar()) wish = parse_short(item.text);
            if (!wish) problems.unfit(item, "ports", kForm);
        }
        if (!wish) continue;
        if (wish->host_ip.find(':') != std::string::npos) {
            path.push_back("[" + std::to_string(at) + "]");
            out.refused.push_back({path, item.mark, Treatment::Refused, std::string{kIpv4Alone}});
            path.pop_back();
            continue;
        }
        const auto before = out.wishes.size();
        add(out.wishes, *wish, item.mark, problems);
        for (auto i = before; i < out.wishes.size() && !wish->app_protocol.empty(); ++i) {
            out.protocols[job::to_string(out.wishes[i])] = wish->app_protocol;
        }
    }
    return out;
}

void read_exposed(const Value& value, std::vector<job::PortWish>& out, Problems& problems) {
    std::vector<job::PortWish> ports;
    if (value.kind != Value::Kind::List && value.kind != Value::Kind::Null) {
        problems.unfit(value, "expose", "a list");
    }
    for (const auto& item : value.items) {
        const auto wish = item.is_scalar() ? parse_short(item.text) : std::nullopt;
        if (!wish || item.text.find(':') != std::string::npos) {
            problems.unfit(item, "expose", "PORT[-PORT][/tcp|/udp] with ports from 1 to 65535");
        } else {
            add(ports, *wish, item.mark, problems);
        }
    }
    for (auto& port : ports) {
        port.reach = job::PortReach::Exposed;
        out.push_back(std::move(port));
    }
}

}  // namespace shoal::compose
