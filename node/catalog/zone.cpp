#include "node/catalog/zone.h"

#include "node/base/ascii.h"
#include "node/catalog/tags.h"
#include "node/job/served_names.h"
#include "node/job/words.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace shoal::catalog {
namespace {

constexpr std::string_view kConsulServices = ".service.consul";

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

// Parts of 1 to 63 letters, digits, dashes and underscores, and not too many.
bool is_dns_name(std::string_view name) {
    constexpr std::size_t kPartMost = 63;
    constexpr std::size_t kMost = 253;
    constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789-_.";
    if (name.size() > kMost || name.find_first_not_of(kAllowed) != std::string_view::npos) {
        return false;
    }
    for (;;) {
        const auto end = std::min(name.find('.'), name.size());
        if (end == 0 || end > kPartMost) return false;
        if (end == name.size()) return true;
        name.remove_prefix(end + 1);
    }
}

// Returns "web.shop" for "shop/web".
std::string dns_name_of(const std::string& service) {
    const auto project = job::project_of(service);
    std::string out{job::service_of(service)};
    if (!project.empty()) out.append(".").append(project);
    return lower(out);
}

// The reverse of dns_name_of(), which is unique because the name of a job has no dot.
std::string job_at_dns_name(const std::string& name) {
    const auto dot = name.find('.');
    return dot == std::string::npos ? name : name.substr(dot + 1) + "/" + name.substr(0, dot);
}

// Returns the names below `name` at which the tags of an instance list it.
std::set<std::string> tag_names(const Service& service, const Instance& instance,
                                const std::string& name) {
    std::set<std::string> out;
    if (!name.ends_with(kConsulServices)) return out;
    for (const auto& tag : service.registered ? instance.tags : tags_in(service.labels)) {
        auto tagged = lower(tag).append(".").append(name);
        if (is_dns_name(tagged)) out.insert(std::move(tagged));
    }
    return out;
}

class Maker {
public:
    explicit Maker(const ZoneOptions& options) : options_(options) {}

    void add_nodes() {
        for (const std::string& apex : {options_.domain, std::string{kConsulDomain}}) {
            zone_[apex];
            for (const auto& [name, address] : options_.nodes) {
                const auto full = std::string{name}.append(".node.").append(apex);
                if (!is_dns_name(full)) continue;
                add(full).addresses.push_back(address);
                const auto back = reverse_name(address);
                if (!back.empty()) zone_.try_emplace(back, Records{.name = full});
            }
        }
        add(std::string{kConsulServices.substr(1)});
    }

    void add_service(const Service& service) {
        if (service.registered && !is_dns_name(lower(service.name))) return;
        const auto name = dns_name_of(service.name) + "." + options_.domain;
        const auto for_consul = lower(options_.plain_name(service)).append(kConsulServices);
        add_service(service, name);
        if (service.self_registered.empty()) return add_service(service, for_consul);
        const Service registered{.registered = true, .instances = service.self_registered};
        add_service(registered, for_consul);
        replace_places(registered, name);
    }

    [[nodiscard]] Zone take() { return std::move(zone_); }

private:
    // The name, and those of the zone above it.
    Records& add(const std::string& name) {
        for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
            const auto above = name.substr(dot + 1);
            if (above.ends_with(options_.domain) || above.ends_with(kConsulDomain)) zone_[above];
        }
        return zone_[name];
    }

    void add_service(const Service& service, const std::string& name) {
        if (!is_dns_name("_65535._tcp." + name)) return;
        add(name);
        tagged_.clear();
        listed_.clear();
        for (const Instance& instance : service.instances) {
            tagged_.merge(tag_names(service, instance, name));
        }
        for (const auto& tagged : tagged_) {
            add(tagged);
        }
        std::size_t number = 0;
        for (const Instance& instance : service.instances) {
            ++number;
            if (instance.answers) add_instance(service, instance, name, number);
        }
    }

    // Makes SRV records lead to the registered instances. The names that exist keep their
    // addresses.
    void replace_places(const Service& registered, const std::string& name) {
        Maker other{options_};
        other.add_service(registered, name);
        for (const auto& [one, records] : other.zone_) {
            zone_.try_emplace(one, records).first->second.places = records.places;
        }
    }

    void add_instance(const Service& service, const Instance& instance, const std::string& name,
                      std::size_t number) {
        const auto where = address_of(instance);
        const bool is_host = !job::is_ip_address(where);
        const auto own = name_of(instance, number, name);
        // The address of a node keeps the node's name, because that part comes first in the index.
        if (service.registered && !is_host) {
            zone_.try_emplace(reverse_name(where), Records{.name = name});
        }
        // RFC 2782 wants no alias as a target, but names without a dot are not passed on.
        const auto& target = is_host && where.find('.') != std::string::npos ? where : own;
        const auto weight =
            static_cast<std::uint16_t>(std::min<std::uint32_t>(instance.weight, 65'535));
        const auto place_of = [&](const Door& door) {
            return PlaceRecord{door.at, weight, target, door.port.number};
        };
        // A question that names no port gets the first one, or the one that Consul's API lists.
        const Door* unnamed = name.ends_with(kConsulServices) || instance.doors.empty()
                                  ? main_door(instance)
                                  : &instance.doors.front();
        auto names = tag_names(service, instance, name);
        names.insert({name, own});
        for (const auto& one : names) {
            Records& records = add(one);
            if (listed_.emplace(one, where).second) {
                (is_host ? records.hosts : records.addresses).push_back(where);
            }
            if (unnamed != nullptr) records.places.push_back(place_of(*unnamed));
        }
        for (const Door& door : instance.doors) {
            add_port(door.port, place_of(door), name);
        }
    }

    // An address, or the name of a host that is no node.
    [[nodiscard]] std::string address_of(const Instance& instance) const {
        auto out = lower(instance.address);
        if (out.ends_with('.')) out.pop_back();
        const auto node = options_.nodes.find(out);
        return node == options_.nodes.end() ? out : node->second;
    }

    // Ids that clients choose may be no names, equal a tag, or be the same on two nodes. Those of
    // Eureka have colons, which resolvers refuse.
    [[nodiscard]] std::string name_of(const Instance& instance, std::size_t number,
                                      const std::string& service) const {
        auto id = lower(instance.slot);
        std::replace(id.begin(), id.end(), ':', '-');
        const auto own = id + "." + service;
        const auto known = zone_.find(own);
        const bool is_free =
            !tagged_.contains(own) && (known == zone_.end() || known->second == Records{});
        return is_dns_name(own) && is_free && !is_reserved(own)
                   ? own
                   : "i" + std::to_string(number) + "." + service;
    }

    [[nodiscard]] bool is_reserved(const std::string& name) const {
        const auto suffix =
            name.ends_with(kConsulServices) ? kConsulServices.size() : options_.domain.size() + 1;
        return options_.is_reserved && options_.is_reserved(name.substr(0, name.size() - suffix));
    }

    void add_port(const job::PlainPort& port, const PlaceRecord& place, const std::string& name) {
        const std::string below =
            (port.protocol == job::Protocol::Udp ? "._udp." : "._tcp.") + name;
        add("_" + std::to_string(port.number) + below).places.push_back(place);
        for (const auto& [number, word] : kPortNames) {
            if (number != port.number) continue;
            auto& named = add("_" + std::string{word} + below).places;
            if (named.empty() || named.back() != place) named.push_back(place);
        }
    }

    const ZoneOptions& options_;
    Zone zone_{};
    // Of the service that is being added:
    std::set<std::string> tagged_{};                          // the names of its tags
    std::set<std::pair<std::string, std::string>> listed_{};  // name and address
};

bool remove_suffix(std::string_view& text, std::string_view suffix) {
    if (!text.ends_with(suffix)) return false;
    text.remove_suffix(suffix.size());
    return true;
}

}  // namespace

std::set<std::string> jobs_named(const placement::View& view, const std::string& name) {
    std::set<std::string> out;
    const auto plain = lower(name);
    for (const auto& one : {plain, job::parent_of_replica_name(plain)}) {
        for (const auto& job : {one, job_at_dns_name(one)}) {
            if (view.spec(job) != nullptr) out.insert(job);
        }
        const auto found = view.plain_names.find(one);
        if (found != view.plain_names.end()) out.insert(found->second.begin(), found->second.end());
    }
    return out;
}

Zone zone_of_nodes(const ZoneOptions& options) {
    Maker maker{options};
    maker.add_nodes();
    return maker.take();
}

Zone zone_of_services(const ZoneOptions& options, std::span<const Service> services) {
    Maker maker{options};
    for (const Service& service : services) {
        maker.add_service(service);
    }
    return maker.take();
}

std::string canonical_consul_name(std::string_view name) {
    std::string_view rest = name;
    if (!remove_suffix(rest, ".consul")) return std::string{name};
    if (!remove_suffix(rest, ".dc1.dc")) (void)remove_suffix(rest, ".dc1");
    const auto between = rest.find("._");
    if (!rest.starts_with('_') || between == std::string_view::npos) {
        return std::string{rest}.append(".consul");
    }
    const auto service = rest.substr(1, between - 1);
    auto tag = rest.substr(between + 2);
    (void)remove_suffix(tag, ".service");
    auto out = tag == "tcp" || tag == "udp" ? std::string{} : std::string{tag} + ".";
    return out.append(service).append(kConsulServices);
}

}  // namespace shoal::catalog
