#include "node/job/route_rules.h"

#include "node/base/ascii.h"
#include "node/job/port_range.h"

#include <algorithm>

namespace shoal::job {
namespace {

std::set<std::uint16_t> tcp_ports_of(const Spec& spec, bool implied) {
    std::set<std::uint16_t> out;
    for (const PortWish& wish : spec.container.ports) {
        if (wish.protocol != Protocol::Tcp || (wish.reach == PortReach::Implied) != implied)
            continue;
        out.insert(wish.container_port);
        if (is_range(wish)) out.insert(wish.container_port_last);
    }
    return out;
}

}  // namespace

Result<Route> parse_route(std::string_view text) {
    if (text.find("://") != std::string_view::npos) {
        return fail(Errc::Malformed,
                    "expected HOST[:PORT][/PATH] without a scheme; HTTPS is the default");
    }
    Route out;
    const auto slash = text.find('/');
    if (slash != std::string_view::npos) out.path = text.substr(slash);
    const auto authority = text.substr(0, slash);
    const auto colon = authority.find(':');
    out.host = normalized_host(authority.substr(0, colon));
    if (colon == std::string_view::npos) {
        if (!parse_number<std::uint16_t>(out.path.substr(out.path.rfind(':') + 1))) return out;
        return fail(Errc::Malformed, "the port comes before the path: HOST:PORT/PATH");
    }
    out.port = parse_number<std::uint16_t>(authority.substr(colon + 1)).value_or(0);
    if (out.port != 0) return out;
    return fail(Errc::Malformed,
                "expected HOST[:PORT][/PATH], where PORT is the container's port, from 1 to 65535");
}

std::string normalized_host(std::string_view host) {
    if (host.size() > 1 && host.ends_with('.')) host.remove_suffix(1);
    return lower(host);
}

bool is_route_host(std::string_view host) {
    const auto is_label = [](std::string_view label) {
        return !label.empty() && label.size() <= 63 && !label.starts_with('-') &&
               label.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") ==
                   std::string_view::npos;
    };
    return host.size() <= 250 && std::ranges::all_of(split(host, '.'), is_label);
}

std::string route_label(const Route& route) {
    if (route.exact) return route.host + route.path + "$";
    if (route.prefix) return route.host + route.path + "*";
    const auto path = route.path.substr(0, route.path.find_last_not_of('/') + 1);
    return route.host.empty() && path.empty() ? "/" : route.host + path;
}

std::optional<Rate> parse_rate(std::string_view text) {
    if (!text.ends_with("/s") && !text.ends_with("/m") && !text.ends_with("/h")) return {};
    const auto count = parse_number<std::uint32_t>(text.substr(0, text.size() - 2));
    if (!count || *count == 0 || *count > 1'000'000) return {};
    return Rate{*count, text.back()};
}

bool has_auth(const Route& route) {
    return route.auth != RouteAuth{};
}

bool is_key_url(const std::string& jwt_keys) {
    return jwt_keys.find("://") != std::string::npos;
}

Result<std::uint16_t> route_port(const Spec& spec, std::uint16_t port) {
    if (port != 0) return port;
    auto ports = tcp_ports_of(spec, false);
    if (ports.empty()) ports = tcp_ports_of(spec, true);
    if (ports.size() == 1) return *ports.begin();
    std::vector<std::string> numbers;
    for (const auto number : ports) {
        numbers.push_back(std::to_string(number));
    }
    return fail(Errc::Malformed, ports.empty()
                                     ? "neither " + spec.name + " nor its image declares a TCP port"
                                     : spec.name + " has several ports: " + join(numbers, ", "));
}

std::set<std::string> route_secrets(const Route& route) {
    std::set<std::string> out{route.cert, route.key, route.auth.basic, route.auth.bearer};
    if (!is_key_url(route.auth.jwt_keys)) out.insert(route.auth.jwt_keys);
    out.erase("");
    return out;
}

std::set<std::string> route_secrets(const Spec& spec) {
    std::set<std::string> out;
    for (const Route& route : spec.routes) {
        out.merge(route_secrets(route));
    }
    if (!spec.before || !spec.before->routing) return out;
    for (const Route& route : spec.before->routing->routes) {
        out.merge(route_secrets(route));
    }
    return out;
}

void carry_route_state(Spec& spec, const Spec* before, WallTime now) {
    const RouteState earlier = before == nullptr ? RouteState{} : before->route_state;
    spec.route_state = {};
    if (spec.routes.empty()) return;
    std::map<std::string, std::uint32_t> weights;
    for (const Route& route : spec.routes) {
        const auto label = route_label(route);
        const auto known = earlier.since.find(label);
        spec.route_state.since[label] = known == earlier.since.end() ? now : known->second;
        weights[label] = route.weight;
    }
    const auto has_new_weight = [&](const Route& route) {
        const auto same = weights.find(route_label(route));
        return same != weights.end() && same->second != route.weight;
    };
    if (before != nullptr && std::ranges::none_of(before->routes, has_new_weight)) {
        spec.route_state.weights = earlier.weights;
        spec.route_state.moves_sticky = earlier.moves_sticky;
    }
}

std::size_t text_size(const Route& route) {
    const RouteAuth& auth = route.auth;
    // The label is stored a second time, in the RouteState.
    std::size_t out = 2 * (route.host.size() + route.path.size());
    for (const auto* text :
         {&route.cert, &route.key, &route.shard, &route.rate, &route.redirect, &route.respond.type,
          &route.respond.body, &auth.basic, &auth.bearer, &auth.jwt_keys, &auth.jwt_issuer,
          &auth.jwt_audience, &auth.forward_job, &auth.forward_path}) {
        out += text->size();
    }
    for (const auto* headers : {&route.request_headers, &route.response_headers}) {
        for (const auto& [name, value] : *headers) {
            out += name.size() + value.size();
        }
    }
    return out + join(route.allow, "").size() + join(auth.forward_headers, "").size();
}

}  // namespace shoal::job
