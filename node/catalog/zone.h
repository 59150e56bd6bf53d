// What the names of services, replicas and nodes mean in DNS.
//
//     web.shop.shoal.internal            the nodes of all that answer for shop/web
//     0.web.shop.shoal.internal          that of replica 0
//     _80._tcp.web.shop.shoal.internal   port 80 of each: node, port and weight; also as _http._tcp
//     n1.node.shoal.internal             a node
//     shop-web.service.consul            as Consul would have it
//     v1.shop-web.service.consul         the instances with the tag v1
//     n1.node.consul                     a node
#pragma once

#include "node/catalog/services.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::catalog {

inline constexpr std::string_view kConsulDomain = "consul";

struct PlaceRecord {  // SRV
    std::uint16_t port = 0;
    std::uint16_t weight = 1;
    std::string host{};                // a name of the same zone, or the one that was registered
    std::uint16_t container_port = 0;  // for callers that reach the replica itself, not its node
    friend bool operator==(const PlaceRecord&, const PlaceRecord&) = default;
};

struct Records {
    std::vector<std::string> addresses{};  // of both kinds
    std::vector<PlaceRecord> places{};
    std::string name{};                // PTR
    std::vector<std::string> hosts{};  // CNAME: one of them stands in where there is no address
    std::vector<std::string> more_names{};  // PTR: they follow `name`, in this order
    friend bool operator==(const Records&, const Records&) = default;
};

// By names in lower case, without the last dot. A name that only has others below it is there, too.
using Zone = std::map<std::string, Records>;

struct ZoneOptions {
    std::map<std::string, std::string> nodes{};  // name in lower case -> address
    std::string domain = "shoal.internal";
    // What clients that know no projects call a service.
    std::function<std::string(const Service&)> plain_name{};
    // If set, no instance gets a name for which it is true. The name is passed without its domain.
    std::function<bool(const std::string&)> is_reserved{};
};

// The jobs that a service of this name would share a name with: in shoal's API, in the compatible
// APIs, or in DNS, where the names of their replicas count too.
[[nodiscard]] std::set<std::string> jobs_named(const placement::View& view,
                                               const std::string& name);

// Each of these returns a part of the zone. ZoneIndex joins the parts.
[[nodiscard]] Zone zone_of_nodes(const ZoneOptions& options);
[[nodiscard]] Zone zone_of_services(const ZoneOptions& options, std::span<const Service> services);

// Returns the spelling that the zone has for a name below "consul": without the datacenter, and
// "TAG.SERVICE.service.consul" for "_SERVICE._TAG.service.consul". Other names stay as they are.
[[nodiscard]] std::string canonical_consul_name(std::string_view name);

// "1.2.0.192.in-addr.arpa" for "192.0.2.1", and its like for IPv6; empty: it is no address.
[[nodiscard]] std::string reverse_name(const std::string& address);

}  // namespace shoal::catalog
