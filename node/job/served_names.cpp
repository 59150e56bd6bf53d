#include "node/job/served_names.h"

#include "node/base/ascii.h"
#include "node/job/plain_name.h"

namespace shoal::job {

std::string served_host(const std::string& job, const Route& route) {
    if (!route.host.empty()) return route.host;
    std::string out{kDefaultHostSuffix.substr(1)};
    for (const auto part : split(job, '/')) {
        out.insert(0, ".").insert(0, part);
    }
    return out;
}

bool has_replica_hosts(const Spec& spec, const Route& route) {
    return route.replica_hosts || (route.host.empty() && route.is_proxied() && !spec.global);
}

std::string parent_of_replica_name(const std::string& name) {
    const auto end = name.find_first_not_of("0123456789");
    if (end == 0 || end == std::string::npos || name[end] != '.') return {};
    return name.substr(end + 1);
}

std::optional<PortSpan> wanted_host_ports(const PortWish& wish) {
    if (wish.host_port == 0) return std::nullopt;
    if (wish.host_port_last <= wish.host_port) return span_at(wish.host_port, wish);
    return PortSpan{wish.protocol, wish.host_port, wish.host_port_last};
}

std::vector<ServedName> served_names(const Spec& spec) {
    const auto plain = plain_name_of(spec.name, spec.container.labels);
    std::vector<ServedName> out{{NameKind::Service, lower(plain), plain}};
    for (const Route& route : spec.routes) {
        const auto host = served_host(spec.name, route);
        out.push_back({NameKind::Host, host, route.host});
        if (!has_replica_hosts(spec, route)) continue;
        out.push_back({NameKind::ReplicaHosts, host, route.host});
    }
    return out;
}

}  // namespace shoal::job
