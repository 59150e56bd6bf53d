#include "node/gateway/table.h"

#include "node/gateway/text.h"
#include "node/job/route_rules.h"
#include "node/job/served_names.h"

#include <algorithm>
#include <tuple>

namespace shoal::gateway {
namespace {

struct RouteClaim {
    WallTime since{};
    const job::Spec* spec = nullptr;
    const job::Route* route = nullptr;
};

// The jobs that share a route may differ only in these settings.
job::Route without_target(job::Route route) {
    route.port = 0;
    route.protocol = job::RouteProtocol::Http;
    route.weight = job::kDefaultWeight;
    return route;
}

std::vector<RouteClaim> claims_by_age(const placement::View& view,
                                      const std::set<std::string>& jobs) {
    std::vector<RouteClaim> out;
    for (const auto& name : jobs) {
        const job::Spec* spec = view.spec(name);
        if (spec == nullptr || view.is_expired(*spec)) continue;
        for (const job::Route& route : spec->routes) {
            const auto& known = spec->route_state.since;
            const auto since = known.find(job::route_label(route));
            out.push_back({since == known.end() ? WallTime{} : since->second, spec, &route});
        }
    }
    std::ranges::stable_sort(out, {}, &RouteClaim::since);
    return out;
}

class TableBuilder {
public:
    explicit TableBuilder(const Cluster& cluster) : cluster_(cluster) {
        const auto& host = cluster.settings.ui;
        if (host.empty()) return;
        job::Route route{.host = host};
        if (is_private_host(cluster.settings, host)) route.tls = job::RouteTls::Internal;
        (void)entry_for(route, "");
    }

    void add(const job::Spec& spec, const job::Route& written) {
        const auto route = resolve_route(cluster_, spec, written);
        if (!route) return reject(spec, written, route.error().detail);
        if (route->host == cluster_.settings.ui) {
            return reject(spec, *route, "the host belongs to shoal's API (the setting 'ui')");
        }
        const auto port =
            route->is_proxied() ? job::route_port(spec, route->port) : Result<std::uint16_t>{0};
        if (!port) return reject(spec, *route, port.error().detail + "; set 'port'");
        Entry* entry = entry_for(*route, spec.name);
        if (entry == nullptr) return reject(spec, *route, "its ID is taken; change its path");
        if (auto why = sharing_obstacle(*entry, spec, *route); !why.empty()) {
            return reject(spec, *route, std::move(why));
        }
        const auto override = spec.route_state.weights.find("");
        const auto weight =
            override == spec.route_state.weights.end() ? route->weight : override->second;
        entry->targets.push_back({spec.name, *port, route->protocol,
                                  std::min(weight, job::kRouteWeightMax),
                                  job::route_label(written)});
    }

    // A rejected route responds with 503. Otherwise a route for a shorter path would get its
    // requests, without its guards.
    Table take() {
        for (const auto& [name, route, reason] : table_.rejected) {
            if (route.host == cluster_.settings.ui) continue;
            (void)entry_for({.host = route.host,
                             .path = route.path,
                             .exact = route.exact,
                             .prefix = route.prefix,
                             .tls = job::RouteTls::Off,
                             .respond = {.status = 503}},
                            name);
        }
        return std::move(table_);
    }

private:
    // A job is never served behind other guards than its own.
    static std::string sharing_obstacle(const Entry& entry, const job::Spec& spec,
                                        const job::Route& route) {
        if (entry.targets.empty()) return {};
        const auto project = job::project_of(spec.name);
        if (project.empty() || project != job::project_of(entry.job)) {
            return entry.job + " has had this route for longer";
        }
        if (without_target(route) == without_target(entry.route)) return {};
        return "its settings differ from those of " + entry.job + ", which has the same route";
    }

    Entry* entry_for(const job::Route& route, const std::string& name) {
        const auto key = match_key(route.host, route);
        if (const auto known = table_.entries.find(key); known != table_.entries.end()) {
            return &known->second;
        }
        auto id = "r" + hash_text(key);
        if (!ids_.insert(id).second) return nullptr;
        return &table_.entries.emplace(key, Entry{std::move(id), name, route}).first->second;
    }

    void reject(const job::Spec& spec, job::Route route, std::string reason) {
        route.host = job::served_host(spec.name, route);
        table_.rejected.push_back({spec.name, std::move(route), std::move(reason)});
    }

    const Cluster& cluster_;
    Table table_;
    std::set<std::string> ids_;
};

const Entry* longest_match(const Table& table, const std::string& host, const std::string& path) {
    const auto request = (host == job::kAnyHost ? "" : hex(host)) + "." + hex(path + "/") + ".";
    const Entry* out = nullptr;
    // Among the prefixes of one text, the longer ones come later.
    for (auto at = table.entries.lower_bound(request.substr(0, request.find('.') + 1));
         at != table.entries.end() && at->first <= request; ++at) {
        if (request.starts_with(at->first)) out = &at->second;
    }
    return out;
}

}  // namespace

Result<job::Route> resolve_route(const Cluster& cluster, const job::Spec& spec, job::Route route) {
    using job::RouteTls;
    const bool has_replica_hosts = job::has_replica_hosts(spec, route);
    route.host = job::served_host(spec.name, route);
    if (auto good = job::validate(route); !good) return fail(good.error());
    const bool is_private = is_private_host(cluster.settings, route.host);
    if (route.tls == RouteTls::Auto && is_private) route.tls = RouteTls::Internal;
    if (route.tls == RouteTls::Internal && !is_private) {
        return fail(Errc::Malformed,
                    "the cluster's CA issues only for private names, such as "
                    "NAME.internal; to add a domain: shoal gateway set "
                    "ca-names=DOMAIN");
    }
    if (route.tls != RouteTls::Auto) {
        route.replica_hosts = has_replica_hosts;
        return route;
    }
    if (route.host.starts_with('*') || route.replica_hosts) {
        return fail(Errc::Malformed,
                    "this needs a wildcard certificate, which ACME over HTTP "
                    "cannot issue; set 'tls' to your own certificate, or to off");
    }
    if (route.host.find('.') != std::string::npos && route.host.find('_') == std::string::npos) {
        return route;
    }
    return fail(Errc::Malformed,
                "no public CA issues a certificate for this name; use a name "
                "such as NAME.internal, or set 'tls: off'");
}

Table make_table(const Cluster& cluster) {
    return make_table(cluster, cluster.view.routed);
}

Table make_table(const Cluster& cluster, const std::set<std::string>& jobs) {
    TableBuilder builder{cluster};
    for (const RouteClaim& claim : claims_by_age(cluster.view, jobs)) {
        builder.add(*claim.spec, *claim.route);
    }
    return builder.take();
}

std::string match_key(const std::string& host, const job::Route& route) {
    const bool needs_slash = route.exact || (!route.prefix && !route.path.ends_with('/'));
    return (host == job::kAnyHost ? "" : hex(host)) + "." +
           hex(needs_slash ? route.path + "/" : route.path) + (route.exact ? "." : "");
}

std::set<std::string> hosts_with_replicas(const Table& table) {
    std::set<std::string> out;
    for (const auto& [key, entry] : table.entries) {
        if (entry.route.replica_hosts) out.insert(entry.route.host);
    }
    return out;
}

const Entry* find_entry(const Table& table, const std::string& host, const std::string& path) {
    if (const Entry* found = longest_match(table, host, path)) return found;
    if (const auto dot = host.find('.'); dot != std::string::npos) {
        const auto parent = host.substr(dot + 1);
        const bool is_replica =
            hosts_with_replicas(table).contains(job::parent_of_replica_name(host));
        const Entry* found = is_replica ? longest_match(table, parent, path) : nullptr;
        if (found == nullptr) found = longest_match(table, "*." + parent, path);
        if (found != nullptr) return found;
    }
    return longest_match(table, std::string{job::kAnyHost}, path);
}

}  // namespace shoal::gateway
