#include "node/catalog/zone.h"

#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <set>
#include <utility>

namespace shoal::catalog {
namespace {

constexpr std::string_view kConsul = "service.consul";

// What people and programs call a port, as /etc/services does.
constexpr std::array<std::pair<std::uint16_t, std::string_view>, 12> kPortNames{
    {{25, "smtp"},
     {53, "domain"},
     {80, "http"},
     {443, "https"},
     {1883, "mqtt"},
     {3306, "mysql"},
     {5432, "postgresql"},
     {5672, "amqp"},
     {6379, "redis"},
     {8080, "http"},
     {9092, "kafka"},
     {27017, "mongodb"}}};

std::string lower(std::string text) {
    std::transform(text.begin(), text.end(), text.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    return text;
}

// Parts of 1 to 63 bytes, and not too many.
bool is_dns_name(std::string_view name) {
    constexpr std::size_t kPartMost = 63;
    constexpr std::size_t kMost = 253;
    if (name.size() > kMost) return false;
    for (;;) {
        const auto end = std::min(name.find('.'), name.size());
        if (end == 0 || end > kPartMost) return false;
        if (end == name.size()) return true;
        name.remove_prefix(end + 1);
    }
}

class Maker {
public:
    explicit Maker(const ZoneWish& wish) : wish_(wish) {}

    Zone zone() {
        zone_[wish_.domain];
        zone_[std::string{kConsul}];
        for (const auto& [name, address] : wish_.nodes) {
            const auto full = lower(name) + ".node." + wish_.domain;
            if (!is_dns_name(full)) continue;
            add(full).addresses.push_back(address);
            if (const auto back = reverse_name(address); !back.empty()) zone_[back].name = full;
        }
        for (const Service& service : wish_.services) {
            const std::string project{job::project_of(service.name)};
            auto name = std::string{job::service_of(service.name)};
            if (!project.empty()) name += "." + project;
            add_service(service, lower(name) + "." + wish_.domain);
            add_service(service, lower(wish_.plain_name(service)) + "." + std::string{kConsul});
        }
        return std::move(zone_);
    }

private:
    // The name, and those of the zone above it.
    Records& add(const std::string& name) {
        for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
            const auto above = name.substr(dot + 1);
            if (above.ends_with(wish_.domain) || above.ends_with(kConsul)) zone_[above];
        }
        return zone_[name];
    }

    void add_service(const Service& service, const std::string& name) {
        if (!is_dns_name("_65535._tcp." + name)) return;
        add(name);
        std::set<std::string> seen;
        std::size_t number = 0;
        for (const Instance& instance : service.instances) {
            ++number;
            if (!instance.answers) continue;
            const auto where = address_of(instance);
            const bool is_host = !job::is_ip_address(where);
            const auto list = is_host ? &Records::hosts : &Records::addresses;
            const auto own = name_of(instance, number, name);
            add(own).*list = {where};
            if (seen.insert(where).second) (zone_[name].*list).push_back(where);
            // The address of a node keeps the node's name, whatever runs there.
            if (!is_host) zone_.try_emplace(reverse_name(where), Records{.name = name});
            // RFC 2782 wants no alias as a target, but names without a dot are not passed on.
            const bool is_target = is_host && where.find('.') != std::string::npos;
            for (const Door& door : instance.doors) {
                add_door(instance, door, name, is_target ? where : own);
            }
        }
    }

    // An address, or the name of a host that is no node.
    [[nodiscard]] std::string address_of(const Instance& instance) const {
        auto out = lower(instance.address);
        if (out.ends_with('.')) out.pop_back();
        const auto node = zone_.find(out + ".node." + wish_.domain);
        const bool is_node = node != zone_.end() && !node->second.addresses.empty();
        return is_node ? node->second.addresses.front() : out;
    }

    // Ids that clients choose may be longer than a name, and the same on two nodes. Those of Eureka
    // have colons, which resolvers refuse.
    [[nodiscard]] std::string name_of(const Instance& instance, std::size_t number,
                                      const std::string& service) const {
        auto id = lower(instance.slot);
        std::replace(id.begin(), id.end(), ':', '-');
        const auto own = id + "." + service;
        const auto known = zone_.find(own);
        const bool is_free = known == zone_.end() || known->second == Records{};
        return is_dns_name(own) && is_free ? own : "i" + std::to_string(number) + "." + service;
    }

    void add_door(const Instance& instance, const Door& door, const std::string& name,
                  const std::string& own) {
        const auto weight =
            static_cast<std::uint16_t>(std::min<std::uint32_t>(instance.weight, 65'535));
        const PlaceRecord place{door.at, weight, own};
        const std::string below =
            (door.port.protocol == job::Protocol::Udp ? "._udp." : "._tcp.") + name;
        add("_" + std::to_string(door.port.number) + below).places.push_back(place);
        for (const auto& [number, word] : kPortNames) {
            if (number != door.port.number) continue;
            auto& named = add("_" + std::string{word} + below).places;
            if (named.empty() || named.back() != place) named.push_back(place);
        }
        // Who asks for the service alone, as clients of Consul do, gets its first port.
        if (&door == instance.doors.data()) zone_[name].places.push_back(place);
    }

    const ZoneWish& wish_;
    Zone zone_{};
};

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

Zone make_zone(const ZoneWish& wish) {
    return Maker{wish}.zone();
}

}  // namespace shoal::catalog
