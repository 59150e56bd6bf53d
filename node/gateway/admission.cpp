#include "node/gateway/admission.h"

#include "node/job/port_range.h"
#include "node/job/route_rules.h"
#include "node/job/served_names.h"
#include "placement/rules/release_record.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

bool takes_port(const job::Spec& spec, std::uint16_t port) {
    if (spec.replicas == 0 && !spec.global) return false;
    const auto wanted = job::span_of(job::Protocol::Tcp, port);
    return std::ranges::any_of(spec.container.ports, [&](const job::PortWish& wish) {
        return wish.reach == job::PortReach::Published && wish.host_port != 0 &&
               job::span_at(wish.host_port, wish).overlaps(wanted);
    });
}

// Returns a port of the gateway that the job takes on its nodes and did not take `before`, or 0.
std::uint16_t contested_port(const Settings& settings, const job::Spec& spec,
                             const job::Spec* before = nullptr) {
    for (const auto port : {settings.http_port, settings.https_port}) {
        if (takes_port(spec, port) && (before == nullptr || !takes_port(*before, port)))
            return port;
    }
    return 0;
}

std::unexpected<Error> port_conflict(std::uint16_t port, const std::string& publisher,
                                     const std::string& routed) {
    return fail(Errc::Conflict, "job " + publisher + " publishes port " + std::to_string(port) +
                                    ", which the gateway needs for " + routed + "; give " +
                                    publisher +
                                    " a route instead of the port, or move the gateway: shoal "
                                    "gateway set ports=8080,8443");
}

// `up` writes its jobs one by one, so an old proxy may still have the ports. It checks its file.
bool is_of_same_file(const job::Spec& spec, const std::string& other) {
    return other == spec.name || (spec.container.labels.contains(placement::kComposeJobLabel) &&
                                  job::project_of(other) == job::project_of(spec.name));
}

bool is_retiring_sibling(const Cluster& cluster, const job::Spec& spec, const std::string& other) {
    return cluster.view.release(other).retires &&
           job::project_of(other) == job::project_of(spec.name);
}

struct JobWrite {
    const job::Spec& spec;
    const job::Spec* before = nullptr;  // null if the job is new, or has expired
    bool is_change = false;             // No client has checked the job's file.
};

Result<void> admit_published_ports(const Cluster& cluster, const JobWrite& write) {
    const auto& spec = write.spec;
    const auto port = contested_port(cluster.settings, spec, write.before);
    if (port == 0) return {};
    if (!spec.routes.empty()) return port_conflict(port, spec.name, "its routes");
    if (!cluster.settings.ui.empty()) return port_conflict(port, spec.name, "shoal's API");
    for (const auto& name : cluster.view.routed) {
        if (write.is_change ? name == spec.name : is_of_same_file(spec, name)) continue;
        if (is_retiring_sibling(cluster, spec, name)) continue;
        return port_conflict(port, spec.name, "the routes of " + name);
    }
    return {};
}

bool has_replica_at(const placement::View& view, const std::string& name, std::uint16_t port) {
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state) && publishes(claim, port)) return true;
        }
    }
    return false;
}

Result<void> admit_first_route(const Cluster& cluster, const job::Spec& spec) {
    if (const auto port = contested_port(cluster.settings, spec); port != 0) {
        return port_conflict(port, spec.name, "its routes");
    }
    for (const auto& [name, port] : port_rivals(cluster)) {
        // A job that only waits for a port of the gateway does not get it.
        if (is_in_use(cluster) && !has_replica_at(cluster.view, name, port)) continue;
        if (is_of_same_file(spec, name) || is_retiring_sibling(cluster, spec, name)) continue;
        return port_conflict(port, name, "the routes of " + spec.name);
    }
    return {};
}

Result<void> admit_route(const Cluster& cluster, const Table& table, const job::Spec& spec,
                         const job::Route& written) {
    const auto route = resolve_route(cluster, spec, written);
    if (!route) return fail(route.error());
    if (const auto port = job::route_port(spec, route->port); !port && route->is_proxied()) {
        return fail(Errc::Malformed, port.error().detail + "; write HOST:PORT, or set 'port'");
    }
    if (route->host == cluster.settings.ui) {
        return fail(Errc::Conflict, "shoal's API has this host (the gateway's setting 'ui')");
    }
    const auto known = table.entries.find(match_key(route->host, *route));
    if (known == table.entries.end() || known->second.targets.empty()) return {};
    const auto project = job::project_of(spec.name);
    if (!project.empty() && project == job::project_of(known->second.job)) return {};
    return fail(Errc::Conflict,
                "job " + known->second.job +
                    " has this route; use another host or path, or remove it there");
}

// The routes of the other jobs at the hosts of this one, without those that it already contests.
Table rival_routes(const Cluster& cluster, const JobWrite& write) {
    const auto& name = write.spec.name;
    std::set<std::string> jobs;
    for (const job::Route& route : write.spec.routes) {
        jobs.merge(cluster.view.names.at_host(job::served_host(name, route)));
    }
    jobs.erase(name);
    Table out = make_table(cluster, jobs);
    if (write.before == nullptr) return out;
    for (const job::Route& route : write.before->routes) {
        out.entries.erase(match_key(job::served_host(name, route), route));
    }
    return out;
}

Result<void> admit_routes(const Cluster& cluster, const JobWrite& write) {
    const auto& spec = write.spec;
    const bool had_routes = write.before != nullptr && !write.before->routes.empty();
    if (spec.routes.empty()) return {};
    if (write.is_change && had_routes && spec.routes == write.before->routes) return {};
    const Table table = rival_routes(cluster, write);
    for (const job::Route& route : spec.routes) {
        const auto good = admit_route(cluster, table, spec, route);
        if (good) continue;
        return fail(good.error().code,
                    "route " + job::route_label(route) + ": " + good.error().detail);
    }
    return had_routes ? Result<void>{} : admit_first_route(cluster, spec);
}

}  // namespace

Result<void> admit_job(const Cluster& cluster, const job::Spec& spec, bool is_change) {
    JobWrite write{spec, cluster.view.spec(spec.name), is_change};
    const bool revives = write.before != nullptr && cluster.view.is_expired(*write.before) &&
                         !cluster.view.is_expired(spec);
    if (revives) write.before = nullptr;
    if (auto good = admit_published_ports(cluster, write); !good) return good;
    return admit_routes(cluster, write);
}

bool is_in_use(const Cluster& cluster) {
    return !cluster.settings.ui.empty() || !cluster.view.routed.empty();
}

std::map<std::string, std::uint16_t> port_rivals(const Cluster& cluster) {
    const auto& view = cluster.view;
    std::map<std::string, std::uint16_t> out;
    for (const auto port : {cluster.settings.http_port, cluster.settings.https_port}) {
        for (const auto& name : view.names.at_ports(job::span_of(job::Protocol::Tcp, port))) {
            const job::Spec* spec = view.spec(name);
            if (spec != nullptr && takes_port(*spec, port)) out.emplace(name, port);
        }
    }
    return out;
}

Result<void> admit_settings(const Cluster& cluster) {
    const auto& ui = cluster.settings.ui;
    if (!ui.empty()) {
        const auto route = resolve_route(cluster, {}, {.host = ui});
        if (!route) return fail(Errc::Malformed, "ui: no CA issues a certificate for this name");
    }
    for (const Rejected& rejected : make_table(cluster).rejected) {
        if (ui.empty() || rejected.route.host != ui) continue;
        return fail(Errc::Conflict, "ui: job " + rejected.job + " has a route for this host");
    }
    const auto rivals = port_rivals(cluster);
    if (rivals.empty() || !is_in_use(cluster)) return {};
    return port_conflict(rivals.begin()->second, rivals.begin()->first, "its routes");
}

Result<void> admit_dns_zones(const Cluster& cluster, const Settings& before) {
    for (const DnsZone& one : cluster.settings.acme_dns) {
        if (!is_private_host(cluster.settings, one.zone)) continue;
        return fail(
            Errc::Malformed,
            "acme-dns: " + one.zone + " is a private name, which the cluster's own CA certifies");
    }
    for (const auto& [key, entry] : make_table({cluster.view, before}).entries) {
        if (entry.route.tls != job::RouteTls::Auto || resolve_route(cluster, {}, entry.route))
            continue;
        return fail(Errc::Conflict, "acme-dns: job " + entry.job +
                                        " needs a wildcard certificate for its route " +
                                        entry.route.host + "; change that route first");
    }
    return {};
}

}  // namespace shoal::gateway
