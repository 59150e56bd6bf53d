// The limits of a route. The gateway relies on them: it writes header names and host names into
// HAProxy's files as they are.
#include "node/base/ascii.h"
#include "node/job/cidr.h"
#include "node/job/route_rules.h"

#include <algorithm>

namespace shoal::job {
namespace {

constexpr std::size_t kRouteTextMax = 2048;
constexpr std::size_t kRouteListMax = 256;

std::string quoted_text(std::string_view text) {
    return "'" + std::string{text.substr(0, 64)} + "'";
}

bool is_one_line(std::string_view text) {
    return text.size() <= kRouteTextMax &&
           std::ranges::none_of(text, [](unsigned char c) { return c < ' ' || c == 0x7F; });
}

bool is_url_text(std::string_view text) {
    return is_one_line(text) && text.find(' ') == std::string_view::npos;
}

bool is_field_name(std::string_view name) {
    return !name.empty() && name.size() <= 64 && !name.starts_with('-') &&
           url_escaped(name, "-_.") == name;
}

std::string host_fault(const Route& route) {
    const std::string_view host = route.host;
    const bool is_wildcard = host.starts_with("*.");
    if (!host.empty() && host != kAnyHost && !is_route_host(host.substr(is_wildcard ? 2 : 0))) {
        return "host: " + quoted_text(host) +
               " is not valid; expected a name in lower-case ASCII, such as shop.example.com or "
               "*.example.com";
    }
    if ((host == kAnyHost || parse_cidr(host)) && route.tls != RouteTls::Off) {
        return "host: there is no certificate for " + quoted_text(host) +
               "; use a host name, or set 'tls: off'";
    }
    if (route.replica_hosts && host.starts_with('*')) {
        return "replica_hosts: this needs a host without a wildcard";
    }
    if ((route.tls == RouteTls::Custom) != (!route.cert.empty() && !route.key.empty()) ||
        route.cert.empty() != route.key.empty()) {
        return "tls: a certificate of your own needs both 'cert' and 'key'";
    }
    return {};
}

// Requests are matched after they were decoded and normalized, so other paths would never match.
std::string path_fault(const Route& route) {
    const auto path = route.path + "/";
    const auto has = [&](const char* part) { return path.find(part) != std::string::npos; };
    if (!route.path.starts_with('/') || route.path.size() > 512 || !is_one_line(path) ||
        route.path.find("//") != std::string::npos || has("/./") || has("/../") ||
        path.find_first_of("?#;%*") != std::string::npos) {
        return "path: " + quoted_text(route.path) +
               " is not valid; expected a path such as /api, which includes everything below it, "
               "without '?', '#', ';', '%', '*', '.' or '..'";
    }
    return route.exact && route.prefix ? "exact: this excludes 'prefix'; remove one of them" : "";
}

bool is_shard_key(std::string_view shard) {
    if (shard == "client" || shard == "path") return true;
    const auto colon = shard.find(':');
    const auto kind = shard.substr(0, colon);
    return colon != std::string_view::npos && is_field_name(shard.substr(colon + 1)) &&
           (kind == "header" || kind == "cookie" || kind == "query");
}

std::string balancing_fault(const Route& route) {
    if (route.weight > kRouteWeightMax) return "weight: expected 0 to 10000";
    if (!route.shard.empty() && !is_shard_key(route.shard)) {
        return "shard: expected header:NAME, cookie:NAME, query:NAME, client or path";
    }
    if (route.sticky && !route.shard.empty()) {
        return "sticky: this excludes 'shard'; remove one of them";
    }
    return {};
}

std::string jwt_fault(const RouteAuth& auth) {
    if (auth.jwt_keys.empty()) {
        return auth.jwt_issuer.empty() && auth.jwt_audience.empty() ? "" : "auth: jwt needs 'keys'";
    }
    if (is_key_url(auth.jwt_keys) &&
        (!auth.jwt_keys.starts_with("https://") || !is_url_text(auth.jwt_keys))) {
        return "auth: the URL of the jwt keys must begin with https://";
    }
    const bool fits = is_one_line(auth.jwt_issuer) && is_one_line(auth.jwt_audience);
    return fits ? "" : "auth: the jwt issuer and audience must each be one line";
}

std::string forward_fault(const Route& route) {
    const RouteAuth& auth = route.auth;
    if (auth.forward_job.empty()) {
        const bool is_unset = auth.forward_port == 0 && auth.forward_path.empty() &&
                              auth.forward_headers.empty() && !auth.forward_cookies;
        return is_unset ? "" : "auth: forward needs a service";
    }
    if (!is_name(auth.forward_job)) {
        return "auth: " + quoted_text(auth.forward_job) + " is not a valid job name";
    }
    if (!auth.forward_path.empty() &&
        (!auth.forward_path.starts_with('/') || !is_url_text(auth.forward_path))) {
        return "auth: the forward path must begin with '/', and contain no spaces";
    }
    if (auth.forward_headers.size() > 32 ||
        !std::ranges::all_of(auth.forward_headers, is_field_name)) {
        return "auth: the forward headers must be at most 32 header names";
    }
    if (route.cache_ms == 0) return {};
    return "cache: with forward authentication, one user could get another's response; remove it";
}

std::string auth_fault(const Route& route) {
    const RouteAuth& auth = route.auth;
    const auto methods = {auth.basic, auth.bearer, auth.jwt_keys, auth.forward_job};
    if (std::ranges::count(methods, std::string{}) < 3) {
        return "auth: expected only one of basic, bearer, jwt and forward";
    }
    if (route.auth_off && auth != RouteAuth{}) return "auth: it cannot be both set and off";
    if (auth.allow_preflight && std::ranges::count(methods, std::string{}) == 4) {
        return "auth: allow_preflight needs one of basic, bearer, jwt and forward";
    }
    for (const auto& name : route_secrets(route)) {
        if (auto why = secret_name_error(name); !why.empty()) return why;
    }
    return jwt_fault(auth);
}

std::string limit_fault(const Route& route) {
    if (route.allow_off && !route.allow.empty()) return "allow: it cannot be both set and off";
    if (route.allow.size() > kRouteListMax) return "allow: more than 256 entries";
    for (const auto& range : route.allow) {
        if (parse_cidr(range)) continue;
        return "allow: " + quoted_text(range) + " is not an address or a range, such as 10.0.0.0/8";
    }
    if (!route.rate.empty() && !parse_rate(route.rate)) {
        return "rate: expected 1 to 1000000 requests per s, m or h, such as 20/s";
    }
    if (route.max_body > (1ULL << 50U)) return "max_body: the size is too large";
    if (route.cache_ms % 1000 != 0 || route.cache_ms > 86'400'000) {
        return "cache: expected whole seconds, up to 24h";
    }
    return route.timeout_ms > 86'400'000 ? "timeout: expected at most 24h" : "";
}

std::string header_fault(const Route& route) {
    const std::set<std::string> framing{"connection", "content-length", "te", "transfer-encoding",
                                        "upgrade"};
    for (const auto* headers : {&route.request_headers, &route.response_headers}) {
        if (headers->size() > 32) return "headers: more than 32 entries";
        for (const auto& [name, value] : *headers) {
            if (!is_field_name(name) || framing.contains(lower(name))) {
                return "headers: " + quoted_text(name) + " is not a header that can be set";
            }
            if (is_one_line(value)) continue;
            return "headers: the value of " + name + " must be one line of at most 2048 bytes";
        }
    }
    return {};
}

std::string response_fault(const Route& route) {
    const FixedResponse& respond = route.respond;
    if (respond != FixedResponse{} && (respond.status < 200 || respond.status > 599)) {
        return "respond: expected a status from 200 to 599";
    }
    if (respond.body.size() > kFixedBodyMax || !is_one_line(respond.type)) {
        return "respond: the body can have 12000 bytes, and the type must be one line";
    }
    if (!respond.body.empty() && (respond.status == 204 || respond.status == 304)) {
        return "respond: the statuses 204 and 304 have no body";
    }
    return {};
}

std::string redirect_fault(const Route& route) {
    const std::string_view url = route.redirect;
    if (url.empty()) return {};
    if (route.respond.status != 0) return "redirect: this excludes 'respond'; remove one of them";
    const auto own = (route.tls == RouteTls::Off ? "http://" : "https://") + route.host;
    if (trim(url, "/") == own && !route.strip_path)
        return "redirect: the route redirects to itself";
    const bool is_url = (url.starts_with("https://") || url.starts_with("http://")) &&
                        !url.ends_with("//") && url.find_first_of("?#") == std::string_view::npos;
    if (is_url && is_url_text(url)) return {};
    return "redirect: expected a URL without a query, such as https://example.com";
}

std::string rewriting_fault(const Route& route) {
    const bool strips_directory = route.strip_path && route.path != "/" && !route.exact &&
                                  !route.prefix && route.is_proxied();
    if (!route.rewrite_redirects || strips_directory) return {};
    return "rewrite_redirects: this needs a 'path' with 'strip_path', and excludes 'exact', "
           "'prefix', 'respond' and 'redirect'";
}

std::string unused_setting_fault(const Route& route) {
    if (!route.is_proxied() && (route.compress || route.auth.forward_cookies)) {
        return "compress and forward cookies have no effect with 'respond' or 'redirect'; remove "
               "them";
    }
    const bool needs_replicas = route.sticky || !route.shard.empty() || route.breaker ||
                                route.cache_ms != 0 || route.timeout_ms != 0 ||
                                route.replica_hosts || !route.request_headers.empty();
    if (route.is_proxied() || !needs_replicas) return {};
    return "sticky, shard, breaker, cache, timeout, replica_hosts and request headers have no "
           "effect with 'respond' or 'redirect'; remove them";
}

}  // namespace

Result<void> validate(const Route& route) {
    for (const auto check :
         {host_fault, path_fault, balancing_fault, auth_fault, forward_fault, limit_fault,
          header_fault, response_fault, redirect_fault, rewriting_fault, unused_setting_fault}) {
        if (auto fault = check(route); !fault.empty()) return fail(Errc::Malformed, fault);
    }
    return {};
}

Result<void> validate_routes(const Spec& spec) {
    if (spec.routes.size() > kRoutesMax) return fail(Errc::TooLarge, "routes: more than 256");
    std::set<std::string> labels;
    for (const Route& route : spec.routes) {
        const auto where = "routes[" + std::to_string(labels.size()) + "]: ";
        if (auto good = validate(route); !good) {
            return fail(Errc::Malformed, where + good.error().detail);
        }
        if (route.replica_hosts && spec.global) {
            return fail(Errc::Malformed, where + "replica_hosts: a global job has no slot numbers");
        }
        if (labels.insert(route_label(route)).second) continue;
        return fail(Errc::Malformed, where + quoted_text(route_label(route)) + " is listed twice");
    }
    return {};
}

}  // namespace shoal::job
