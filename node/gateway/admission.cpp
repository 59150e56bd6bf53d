#include "node/gateway/admission.h"

#include "node/job/port_range.h"
#include "node/job/route_rules.h"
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

tl::unexpected<Error> port_conflict(std::uint16_t port, const std::string& publisher,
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

// `before` is null if a client submits the whole job. Otherwise no client has checked its file.
Result<void> admit_published_ports(const Cluster& cluster, const job::Spec& spec,
                                   const job::Spec* before) {
    const auto port = contested_port(cluster.settings, spec, before);
    if (port == 0) return {};
    if (!spec.routes.empty()) return port_conflict(port, spec.name, "its routes");
    if (!cluster.settings.ui.empty()) return port_conflict(port, spec.name, "shoal's API");
    for (const auto& name : cluster.view.routed) {
        if (before == nullptr ? is_of_same_file(spec, name) : name == spec.name) continue;
        return port_conflict(port, spec.name, "the routes of " + name);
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
    if (known->second.job == spec.name) return {};
    const auto project = job::project_of(spec.name);
    if (!project.empty() && project == job::project_of(known->second.job)) return {};
    return fail(Errc::Conflict,
                "job " + known->second.job +
                    " has this route; use another host or path, or remove it there");
}

Result<void> admit_routes(const Cluster& cluster, const job::Spec& spec) {
    if (spec.routes.empty()) return {};
    const Table table = make_table(cluster);
    for (const job::Route& route : spec.routes) {
        const auto good = admit_route(cluster, table, spec, route);
        if (good) continue;
        return fail(good.error().code,
                    "route " + job::route_label(route) + ": " + good.error().detail);
    }
    for (const auto& [name, other] : cluster.view.jobs) {
        if (!other.spec || is_of_same_file(spec, name)) continue;
        const auto port = contested_port(cluster.settings, *other.spec);
        if (port != 0) return port_conflict(port, name, "the routes of " + spec.name);
    }
    return {};
}

}  // namespace

Result<void> admit_job(const Cluster& cluster, const job::Spec& spec) {
    if (auto good = admit_published_ports(cluster, spec, nullptr); !good) return good;
    return admit_routes(cluster, spec);
}

Result<void> admit_change(const Cluster& cluster, const job::Spec& before, const job::Spec& after) {
    if (auto good = admit_published_ports(cluster, after, &before); !good) return good;
    if (after.routes == before.routes) return {};
    return admit_routes(cluster, after);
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
    if (ui.empty() && cluster.view.routed.empty()) return {};
    for (const auto& [name, job] : cluster.view.jobs) {
        const auto port = job.spec ? contested_port(cluster.settings, *job.spec) : std::uint16_t{0};
        if (port != 0) return port_conflict(port, name, "its routes");
    }
    return {};
}

}  // namespace shoal::gateway
