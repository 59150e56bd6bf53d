#include "node/job/route_guards.h"

#include "node/job/route_rules.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>

namespace shoal::job {
namespace {

struct Guard {
    const char* name;
    bool (*is_set)(const Route&);
    void (*copy)(const Route& from, Route& to);
};

void copy_auth(const Route& from, Route& to) {
    to.auth = from.auth;
    if (!to.auth.forward_job.empty()) to.cache_ms = 0;
}

constexpr auto kGuards = std::to_array<Guard>({
    {"auth", has_auth, copy_auth},
    {"allow", [](const Route& route) { return !route.allow.empty(); },
     [](const Route& from, Route& to) { to.allow = from.allow; }},
    {"rate", [](const Route& route) { return !route.rate.empty(); },
     [](const Route& from, Route& to) { to.rate = from.rate; }},
    {"concurrent", [](const Route& route) { return route.concurrent != 0; },
     [](const Route& from, Route& to) { to.concurrent = from.concurrent; }},
    {"max_body", [](const Route& route) { return route.max_body != 0; },
     [](const Route& from, Route& to) { to.max_body = from.max_body; }},
    {"tls", [](const Route& route) { return route.tls != RouteTls::Off; },
     [](const Route& from, Route& to) {
         std::tie(to.tls, to.cert, to.key) = std::tie(from.tls, from.cert, from.key);
     }},
});

// A closer match has a higher rank. 0: the pattern does not match the host.
int host_match_rank(const std::string& pattern, const std::string& host) {
    if (pattern == host) return 3;
    const auto dot = host.find('.');
    if (dot != std::string::npos && pattern == "*" + host.substr(dot)) return 2;
    return pattern == kAnyHost ? 1 : 0;
}

// A route covers those whose key begins with its own. No path contains '?'.
std::string covered_path_key(const Route& route) {
    if (route.exact) return route.path + "/?";
    return route.prefix || route.path.ends_with('/') ? route.path : route.path + "/";
}

// Returns the next route at the same host that would get the requests of `route`, or null.
const Route* enclosing_route(const std::vector<Route>& routes, const Route& route) {
    const auto wanted = covered_path_key(route);
    const Route* out = nullptr;
    for (const Route& one : routes) {
        const auto key = covered_path_key(one);
        if (one.host != route.host || key == wanted || !wanted.starts_with(key)) continue;
        if (out == nullptr || key.size() > covered_path_key(*out).size()) out = &one;
    }
    return out;
}

void add_removed_guards(const Route* from, const Route* to, const Route& place,
                        std::set<std::string>& out) {
    if (from == nullptr || to == nullptr) return;
    for (const Guard& guard : kGuards) {
        if (!guard.is_set(*from) || guard.is_set(*to)) continue;
        out.insert(std::string{guard.name} + " of " + route_label(place));
    }
    if (from->respond.status >= 400 && to->is_proxied()) {
        out.insert("response " + std::to_string(from->respond.status) + " of " +
                   route_label(place));
    }
}

}  // namespace

bool is_same_place(const Route& a, const Route& b) {
    return a.host == b.host && route_label(a) == route_label(b);
}

const Route* covering_route(const std::vector<Route>& routes, const Route& route) {
    const auto wanted = covered_path_key(route);
    const Route* out = nullptr;
    std::pair<int, std::size_t> best{};
    for (const Route& one : routes) {
        const int host_rank = host_match_rank(one.host, route.host);
        if (host_rank == 0) continue;
        const auto key = covered_path_key(one);
        const std::pair rank{host_rank, key.size()};
        if (!wanted.starts_with(key) || rank <= best) continue;
        best = rank;
        out = &one;
    }
    return out;
}

void inherit_guards(const Route& enclosing, Route& route) {
    if (!has_auth(route) && !route.auth_off) copy_auth(enclosing, route);
    if (route.allow.empty() && !route.allow_off) route.allow = enclosing.allow;
}

std::vector<Route> with_inherited_guards(std::vector<Route> routes) {
    std::ranges::sort(routes, {}, covered_path_key);
    for (Route& route : routes) {
        if (const Route* enclosing = enclosing_route(routes, route))
            inherit_guards(*enclosing, route);
    }
    return routes;
}

void turn_off_inheritance(const std::vector<Route>& all, Route& route) {
    for (const Route* above = enclosing_route(all, route); above != nullptr;
         above = enclosing_route(all, *above)) {
        route.auth_off = route.auth_off || (has_auth(*above) && !has_auth(route));
        route.allow_off = route.allow_off || (!above->allow.empty() && route.allow.empty());
    }
}

std::vector<std::string> removed_guards(const std::vector<Route>& before,
                                        const std::vector<Route>& after) {
    const auto from = with_inherited_guards(before);
    const auto to = with_inherited_guards(after);
    std::set<std::string> out;
    for (const auto* routes : {&from, &to}) {
        for (const Route& place : *routes) {
            add_removed_guards(covering_route(from, place), covering_route(to, place), place, out);
        }
    }
    return {out.begin(), out.end()};
}

Route with_guards_of(Route route, const Route& other) {
    for (const Guard& guard : kGuards) {
        if (!guard.is_set(route) && guard.is_set(other)) guard.copy(other, route);
    }
    route.auth_off = route.auth_off && other.auth_off;
    route.allow_off = route.allow_off && other.allow_off;
    const auto is_allowed = [&](const std::string& range) {
        return std::ranges::count(route.allow, range) != 0;
    };
    if (!other.allow.empty() && std::ranges::all_of(other.allow, is_allowed)) {
        route.allow = other.allow;  // A list that has only become shorter is an added guard too.
    }
    return route;
}

namespace {

// The route `later` with its guards, but leading to where `wider` leads.
Route guarded_part_of(const Route& wider, const Route& later) {
    Route out = with_guards_of(later, wider);
    if (out.is_proxied()) {
        out.port = wider.port;
        out.protocol = wider.protocol;
    }
    return validate(out) ? out : later;
}

}  // namespace

void keep_guards(std::vector<Route>& restored, const std::vector<Route>& undone) {
    const auto earlier = restored;
    for (Route& route : restored) {
        const Route* later = covering_route(undone, route);
        if (later == nullptr) continue;
        const bool closes_it = later->respond.status >= 400 && is_same_place(*later, route);
        Route guarded = closes_it ? *later : with_guards_of(route, *later);
        if (validate(guarded)) route = std::move(guarded);
    }
    for (const Route& later : undone) {
        const Route* wider = covering_route(earlier, later);
        if (wider == nullptr || is_same_place(*wider, later) ||
            removed_guards({later}, {*covering_route(restored, later)}).empty()) {
            continue;
        }
        restored.push_back(guarded_part_of(*wider, later));
    }
}

}  // namespace shoal::job
