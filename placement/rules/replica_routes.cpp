#include "placement/rules/replica_routes.h"

#include "node/job/route_rules.h"

#include <algorithm>

namespace shoal::placement {

ReplicaRoutes replica_routes(const job::Spec& spec) {
    ReplicaRoutes out;
    for (const job::Route& route : spec.routes) {
        const auto port = job::route_port(spec, route.port);
        if (route.is_proxied() && port) out[job::route_label(route)] = *port;
    }
    return out;
}

const job::Spec* version_in_view(const View& view, const job::Spec& placed) {
    const std::string& name = placed.name;
    for (const auto* spec : {view.wish(name), view.spec(name), view.release(name).fallback.get()}) {
        if (spec != nullptr && spec->template_gen == placed.template_gen) return spec;
    }
    return nullptr;
}

bool is_any_route_kept(const View& view, const std::string& name, const ReplicaRoutes& routes) {
    if (routes.empty()) return false;
    // The successor in a handover reaches the view just after the job that it replaces.
    const job::Spec* marked = view.marked(name);
    if (marked != nullptr && !marked->marks->rivals.empty()) return true;
    const auto wants_replicas = [&](const std::string& job) {
        const job::Spec* spec = view.spec(job);
        return spec != nullptr && (spec->global || spec->replicas > 0) && !view.is_expired(*spec);
    };
    const auto is_shared = [&](const job::Route& route) {
        return !route.host.empty() && routes.contains(job::route_label(route));
    };
    return wants_replicas(name) || std::ranges::any_of(view.routed, [&](const std::string& other) {
               return wants_replicas(other) &&
                      std::ranges::any_of(view.spec(other)->routes, is_shared);
           });
}

}  // namespace shoal::placement
