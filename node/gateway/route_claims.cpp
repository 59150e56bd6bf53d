#include "node/gateway/route_claims.h"

#include "node/catalog/answers.h"
#include "node/job/route_guards.h"
#include "node/job/route_rules.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

using job::Route;
using placement::View;

WallTime claimed_since(const job::Spec& spec, const Route& route) {
    const auto since = spec.route_state.since.find(job::route_label(route));
    return since == spec.route_state.since.end() ? WallTime{} : since->second;
}

// Whether a release changes the routes of the job's last good version, which still has a replica.
bool keeps_earlier_routes(const View& view, const std::string& job) {
    const auto& fallback = view.release(job).fallback;
    const job::Spec* spec = view.spec(job);
    if (!fallback || spec == nullptr || view.is_expired(*spec)) return false;
    return fallback->routes != spec->routes &&
           std::ranges::any_of(catalog::candidates_for(view, job, catalog::Stage::Live),
                               [&](const auto& one) { return view.is_fallback(*one.claim); });
}

// Returns what is served at the host and path of `later` while its requests still go to replicas
// that expect `earlier`.
Route interim_route(const Route& earlier, const Route& later) {
    if (later.respond.status >= 400) return later;  // It closes a path, so it is a guard.
    Route out = job::with_guards_of(earlier, later);
    if (!is_same_place(earlier, later)) {
        out = job::with_guards_of(later, earlier);
        out.respond = earlier.respond;
        out.redirect = earlier.redirect;
    }
    // These decide how the versions and services share the requests, so a canary needs them now.
    out.weight = later.weight;
    if (out.is_proxied() && !out.sticky && out.shard.empty()) {
        out.sticky = later.sticky;
        out.shard = later.shard;
    }
    return job::validate(out) ? out : later;
}

void defer_change(const job::Spec& fallback, RouteClaim& claim) {
    claim.earlier = job::covering_route(fallback.routes, claim.route);
    if (claim.earlier != nullptr) {
        claim.route = interim_route(*claim.earlier, claim.route);
    } else {
        claim.route.auth_off = claim.route.allow_off = false;  // Another job may guard this path.
    }
}

void add_dropped_routes(const job::Spec& spec, const job::Spec& fallback,
                        std::vector<RouteClaim>& out) {
    for (const Route& earlier : fallback.routes) {
        const Route* later = job::covering_route(spec.routes, earlier);
        if (later != nullptr && is_same_place(earlier, *later)) continue;
        out.push_back({.since = claimed_since(fallback, earlier),
                       .spec = &spec,
                       .route = later == nullptr ? earlier : job::with_guards_of(earlier, *later),
                       .earlier = &earlier,
                       .later = later,
                       .is_dropped = true});
    }
}

// Decides between the routes that jobs give up and those that others take.
class RouteHandover {
public:
    explicit RouteHandover(const View& view, const std::vector<RouteClaim>& claims) : view_(view) {
        for (const RouteClaim& claim : claims) {
            (is_leaving(claim) ? leaving_ : staying_).push_back(&claim);
        }
    }

    [[nodiscard]] bool is_needed() const { return !leaving_.empty(); }

    [[nodiscard]] std::vector<RouteClaim> resolve() const {
        std::vector<RouteClaim> out;
        for (const RouteClaim* claim : leaving_) {
            const auto takes_it = [&](const RouteClaim* other) {
                return (claim->is_dropped || is_sibling(*claim, *other)) &&
                       contests(*claim, *other);
            };
            if (std::ranges::none_of(staying_, takes_it)) out.push_back(*claim);
        }
        for (const RouteClaim* claim : staying_) {
            const RouteClaim* predecessor = predecessor_of(*claim);
            const bool waits = predecessor != nullptr && !has_ready_owner(*claim);
            out.push_back(waits ? stand_in(*predecessor, *claim) : *claim);
        }
        return out;
    }

private:
    static bool is_sibling(const RouteClaim& a, const RouteClaim& b) {
        const auto project = job::project_of(a.spec->name);
        return a.spec != b.spec && !project.empty() && project == job::project_of(b.spec->name);
    }

    // An empty host stands for the job's own name.
    static bool contests(const RouteClaim& a, const RouteClaim& b) {
        return !a.route.host.empty() && is_same_place(a.route, b.route);
    }

    static RouteClaim stand_in(RouteClaim predecessor, const RouteClaim& successor) {
        const auto weight = predecessor.route.weight;
        predecessor.route = interim_route(predecessor.route, successor.route);
        predecessor.route.weight = weight;
        return predecessor;
    }

    [[nodiscard]] bool is_leaving(const RouteClaim& claim) const {
        return claim.is_dropped || view_.release(claim.spec->name).retires;
    }

    [[nodiscard]] WallTime released_at(const job::Spec& spec) const {
        const job::Spec* marked = view_.marked(spec.name);
        return marked == nullptr ? spec.release.at : marked->marks->release.at;
    }

    // Returns the route that has had the requests of `claim`, if its job can still serve them.
    [[nodiscard]] const RouteClaim* predecessor_of(const RouteClaim& claim) const {
        std::vector<const RouteClaim*> candidates;
        std::vector<Route> routes;
        for (const RouteClaim* other : leaving_) {
            if (!is_sibling(*other, claim) || claim.route.host.empty()) continue;
            const bool is_new =
                claim.since > other->since && claim.since >= released_at(*other->spec);
            if ((!is_new && !contests(*other, claim)) || !still_serves(*other)) continue;
            candidates.push_back(other);
            routes.push_back(other->route);
        }
        const Route* found = job::covering_route(routes, claim.route);
        return found == nullptr ? nullptr
                                : candidates.at(static_cast<std::size_t>(found - routes.data()));
    }

    [[nodiscard]] bool still_serves(const RouteClaim& claim) const {
        const bool is_stopped = claim.spec->replicas == 0 && !claim.spec->global;
        return !claim.route.is_proxied() ||
               (claim.weight() != 0 && !is_stopped &&
                !catalog::candidates_for(view_, claim.spec->name).empty());
    }

    [[nodiscard]] bool has_ready_owner(const RouteClaim& claim) const {
        return std::ranges::any_of(staying_, [&](const RouteClaim* other) {
            return (other == &claim || is_sibling(claim, *other)) && contests(claim, *other) &&
                   is_ready(*other);
        });
    }

    [[nodiscard]] bool is_ready(const RouteClaim& claim) const {
        if (!claim.route.is_proxied()) return true;
        if (claim.weight() == 0) return false;
        const auto& name = claim.spec->name;
        const auto& fallback = view_.release(name).fallback;
        const auto is_same = [&](const Route& one) { return is_same_place(one, claim.route); };
        const bool had_route = fallback && std::ranges::any_of(fallback->routes, is_same);
        return std::ranges::any_of(catalog::candidates_for(view_, name), [&](const auto& one) {
            return one.is_healthy() && !one.claim->canary &&
                   (had_route || !view_.is_fallback(*one.claim));
        });
    }

    const View& view_;
    std::vector<const RouteClaim*> leaving_;
    std::vector<const RouteClaim*> staying_;
};

}  // namespace

std::uint32_t RouteClaim::weight() const {
    const auto& overrides = spec->route_state.weights;
    return std::min(overrides.contains("") ? overrides.at("") : route.weight, job::kRouteWeightMax);
}

std::vector<RouteClaim> claims_in_force(const View& view, const std::set<std::string>& jobs) {
    std::vector<RouteClaim> out;
    for (const auto& name : jobs) {
        const job::Spec* spec = view.spec(name);
        if (spec == nullptr || view.is_expired(*spec)) continue;
        for (const Route& route : spec->routes) {
            out.push_back({claimed_since(*spec, route), spec, route, nullptr, &route});
        }
    }
    std::ranges::stable_sort(out, {}, &RouteClaim::since);
    return out;
}

std::vector<RouteClaim> claims_to_serve(const View& view, const std::set<std::string>& jobs) {
    auto out = claims_in_force(view, jobs);
    for (const auto& name : jobs) {
        if (!keeps_earlier_routes(view, name)) continue;
        const job::Spec& fallback = *view.release(name).fallback;
        for (RouteClaim& claim : out) {
            if (claim.spec->name == name) defer_change(fallback, claim);
        }
        add_dropped_routes(*view.spec(name), fallback, out);
    }
    if (const RouteHandover handover{view, out}; handover.is_needed()) out = handover.resolve();
    std::ranges::stable_sort(out, {}, &RouteClaim::since);
    return out;
}

}  // namespace shoal::gateway
