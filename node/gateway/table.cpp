#include "node/gateway/table.h"

#include "node/gateway/admission.h"
#include "node/gateway/route_claims.h"
#include "node/gateway/text.h"
#include "node/job/route_guards.h"
#include "node/job/route_rules.h"
#include "node/job/served_names.h"

#include <algorithm>
#include <tuple>

namespace shoal::gateway {
namespace {

// The jobs that share a route may differ only in these settings.
job::Route without_target(job::Route route) {
    route.port = 0;
    route.protocol = job::RouteProtocol::Http;
    route.replica_tls = false;
    route.weight = job::kDefaultWeight;
    return route;
}

// Empty if the served route is the only version.
std::vector<job::Route> versions_of(const RouteClaim& claim) {
    std::vector<job::Route> out;
    if (!claim.is_dropped && claim.route == *claim.later &&
        (claim.earlier == nullptr || claim.route == *claim.earlier)) {
        return out;
    }
    for (const job::Route* version : {claim.earlier, claim.later}) {
        const bool applies = version != nullptr && version->redirect == claim.route.redirect &&
                             version->respond == claim.route.respond;
        if (applies && job::validate(*version)) out.push_back(*version);
    }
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

    void add(const RouteClaim& claim) {
        const job::Spec& spec = *claim.spec;
        const auto route = resolve_route(cluster_, spec, claim.route);
        if (!route) return reject(spec, claim.route, route.error().detail);
        if (route->host == cluster_.settings.ui) {
            return reject(spec, *route, "the host belongs to shoal's API (the setting 'ui')");
        }
        auto target = target_of(claim);
        if (!target) return reject(spec, *route, target.error().detail + "; set 'port'");
        Entry* entry = entry_for(*route, spec.name);
        if (entry == nullptr) return reject(spec, *route, "its ID is taken; change its path");
        if (auto why = sharing_obstacle(*entry, claim); !why.empty()) {
            return reject(spec, *route, std::move(why));
        }
        // A job can stand in for several successors that share the route.
        if (std::ranges::count(entry->targets, spec.name, &Target::job) != 0) return;
        entry->targets.push_back(std::move(*target));
        entry->safe_defaults = entry->safe_defaults || has_safe_defaults(claim);
        // A shared route switches with the last of its jobs.
        if (auto versions = versions_of(claim); !versions.empty() && entry->versions.empty()) {
            entry->route = *route;
            entry->versions = std::move(versions);
        }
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
        pass_guards_down();
        return std::move(table_);
    }

private:
    // Routes that a release has not switched yet keep the defaults of their own version.
    [[nodiscard]] bool has_safe_defaults(const RouteClaim& claim) const {
        const auto& fallback = cluster_.view.release(claim.spec->name).fallback;
        return claim.spec->safe_defaults &&
               (claim.earlier == nullptr || !fallback || fallback->safe_defaults);
    }

    // The key of an enclosing route is a prefix of the key of each route within it, and so comes
    // first. A rejected route passes its guards on too.
    void pass_guards_down() {
        std::map<std::string, Entry> rejected;
        for (const auto& [name, route, reason] : table_.rejected) {
            if (!job::validate(route)) continue;
            rejected.try_emplace(match_key(route.host, route), Entry{.job = name, .route = route});
        }
        std::vector<std::pair<std::string_view, const Entry*>> enclosing;
        for (auto& [key, served] : table_.entries) {
            const auto stated = served.targets.empty() ? rejected.find(key) : rejected.end();
            Entry& entry = stated == rejected.end() ? served : stated->second;
            entry.auth = entry.allow = {entry.job, job::route_label(entry.route)};
            while (!enclosing.empty() && !key.starts_with(enclosing.back().first)) {
                enclosing.pop_back();
            }
            if (!enclosing.empty()) inherit(*enclosing.back().second, entry);
            enclosing.emplace_back(key, &entry);
        }
    }

    static void inherit(const Entry& enclosing, Entry& entry) {
        job::Route guarded = entry.route;
        job::inherit_guards(enclosing.route, guarded);
        if (guarded.auth != entry.route.auth)
            entry.auth = {enclosing.auth.job, enclosing.auth.route, true};
        if (guarded.allow != entry.route.allow)
            entry.allow = {enclosing.allow.job, enclosing.allow.route, true};
        if (entry.safe_defaults || entry.targets.empty()) entry.route = std::move(guarded);
    }

    [[nodiscard]] Result<Target> target_of(const RouteClaim& claim) const {
        const job::Spec& spec = *claim.spec;
        Target out{.job = spec.name, .weight = claim.weight(), .place = claim.route};
        if (!claim.route.is_proxied()) return out;
        out.only_fallback =
            claim.later == nullptr || (claim.earlier != nullptr && !claim.later->is_proxied());
        const job::Route& own = out.only_fallback ? *claim.earlier : *claim.later;
        const auto port = job::route_port(
            out.only_fallback ? *cluster_.view.release(spec.name).fallback : spec, own.port);
        if (!port) return fail(port.error());
        out.port = *port;
        out.protocol = own.protocol;
        out.replica_tls = own.replica_tls;
        return out;
    }

    // The settings that the route has after the job's release.
    [[nodiscard]] job::Route final_settings(const RouteClaim& claim) const {
        const job::Route& route = claim.is_dropped ? claim.route : *claim.later;
        return without_target(resolve_route(cluster_, *claim.spec, route).value_or(route));
    }

    // A job is never served behind other guards than its own.
    std::string sharing_obstacle(const Entry& entry, const RouteClaim& claim) {
        const job::Spec& spec = *claim.spec;
        const RouteClaim* owner = owners_.try_emplace(entry.id, &claim).first->second;
        if (entry.targets.empty()) return {};
        const auto project = job::project_of(spec.name);
        if (project.empty() || project != job::project_of(entry.job)) {
            return entry.job + " has had this route for longer";
        }
        if (final_settings(claim) == final_settings(*owner)) return {};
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
    std::map<std::string, const RouteClaim*> owners_;  // by the ID of the entry
};

Table table_of(const Cluster& cluster, const std::vector<RouteClaim>& claims) {
    TableBuilder builder{cluster};
    for (const RouteClaim& claim : claims) {
        builder.add(claim);
    }
    return builder.take();
}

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
    const bool needs_wildcard = route.host.starts_with('*') || route.replica_hosts;
    if (needs_wildcard && dns_zone_of(cluster.settings, route.host) == nullptr) {
        return fail(Errc::Malformed,
                    "this needs a wildcard certificate, which ACME over HTTP "
                    "cannot issue; set 'tls' to your own certificate, or to off, or use DNS: "
                    "shoal gateway set acme-dns=ZONE:PROVIDER");
    }
    if (route.host.find('.') != std::string::npos && route.host.find('_') == std::string::npos) {
        return route;
    }
    return fail(Errc::Malformed,
                "no public CA issues a certificate for this name; use a name "
                "such as NAME.internal, or set 'tls: off'");
}

Table make_table(const Cluster& cluster) {
    const auto& view = cluster.view;
    auto jobs = view.routed;
    // A job that replaces the gateway by a proxy of its own could never get the ports otherwise.
    if (is_in_use(cluster) || port_rivals(cluster).empty()) {
        for (const auto& [name, known] : view.jobs) {
            if (known.release.fallback) jobs.insert(name);
        }
    }
    return table_of(cluster, claims_to_serve(view, jobs));
}

Table make_table(const Cluster& cluster, const std::set<std::string>& jobs) {
    return table_of(cluster, claims_in_force(cluster.view, jobs));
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
