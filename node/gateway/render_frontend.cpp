#include "node/gateway/render_frontend.h"

#include "node/gateway/access_log.h"
#include "node/gateway/lines.h"
#include "node/gateway/text.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

constexpr std::uint64_t kProxiesMax = 8;
constexpr std::uint64_t kHeldRequestsMax = 1000;  // for each route

constexpr const char* kForwardingRules = R"(
    http-request set-var(txn.scheme) ssl_fc,iif(https,http)
    http-request set-var(txn.scheme) str(https) if trusted { req.hdr(x-forwarded-proto) -m str https }
    http-request set-var(txn.forwarded_host) req.hdr(x-forwarded-host,-1) if trusted
    http-request set-var(txn.forwarded_port) req.hdr(x-forwarded-port,-1) if trusted
    http-request del-header forwarded
    http-request del-header x-forwarded -m beg
    http-request del-header x_forwarded -m beg
    http-request del-header x_real_ip
    http-request add-header x-forwarded-for %[var(txn.client)]
    http-request set-header x-real-ip %[var(txn.client)]
    http-request add-header x-forwarded-proto %[var(txn.scheme)]
    http-request add-header x-forwarded-host %[req.fhdr(host)]
    http-request set-header x-forwarded-host %[var(txn.forwarded_host)] if { var(txn.forwarded_host) -m found }
    http-request set-header x-forwarded-port %[var(txn.forwarded_port)] if { var(txn.forwarded_port) -m found }
)";

// These rules give each path one spelling in txn.path. Otherwise "/x/../admin" or "/admin;x" would
// pass the guards of "/admin". The replica gets the query and "/./" unchanged, because they may be
// signed. HAProxy would decode the query too, so it is taken off meanwhile. Most paths have
// only one spelling, and skip these rules. A backslash is escaped, because the URL parsers of some
// servers read it as a slash.
constexpr const char* kNormalizingRules = R"cfg(
    acl unusual var(req.unusual) -m found
    acl encoded var(req.encoded) -m found
    http-request set-var-fmt(req.query) ?%[query] if { query -m found }
    http-request set-var(req.unusual) bool(1) if { path -m sub % ; /. // '\' }
    http-request set-path '%[path,regsub(\x5c,%5C,g)]' if unusual { path -m sub '\' }
    http-request set-var(txn.path) path,bytes(0,1024) if !unusual
    http-request set-var(req.encoded) bool(1) if unusual { path -i -m reg '%(2[de]|[3-7])' }
    http-request set-pathq %[path] if encoded
    http-request normalize-uri percent-decode-unreserved strict if encoded
    http-request set-pathq %[path]%[var(req.query)] if encoded
    http-request normalize-uri path-strip-dot if unusual { path -m sub /.. }
    http-request normalize-uri path-strip-dotdot full if unusual
    http-request set-var(req.path) 'path,regsub("(/[.])+(/|$)",/,g)' if unusual
    http-request set-var(txn.path) 'var(req.path),regsub(";[^/]*",,g),url_dec,regsub(/+,/,g),bytes(0,1024)' if unusual
    http-request deny deny_status 400 unless { var(txn.path) -m found }
    http-request deny deny_status 400 if unusual { var(req.path),url_dec -m reg '/\.\.?(/|;|$)' } || unusual { path -m sub %00 }
)cfg";

// The order is the host itself, N.HOST, *.HOST, and any host. See match_key().
constexpr const char* kRoutingRules = R"(
    acl routed var(txn.route) -m found
    http-request set-var-fmt(req.tail) ".%[var(txn.path),hex]2F."
    http-request set-var(txn.route) var(txn.host),hex,concat(,req.tail),map_beg(routes.map)
    http-request set-var(txn.route) var(txn.host),regsub(^\\d+\\.,+.),hex,concat(,req.tail),map_beg(routes.map) if !routed
    http-request set-var(txn.route) 'var(txn.host),regsub("^[^.]+",*),hex,concat(,req.tail),map_beg(routes.map)' if !routed
    http-request set-var(txn.route) var(req.tail),map_beg(routes.map) if !routed
    http-request return status 404 content-type text/plain string "no route\n" if !routed
    http-request disable-l7-retry unless { method GET HEAD OPTIONS }
)";

// After a reload, the old worker has outdated replicas, guards and cached responses. It therefore
// relays the requests that it holds, or still gets on open connections, to the current worker.
constexpr const char* kBackendChoice = R"(
    use_backend relay if { stopping }
    use_backend %[var(txn.route)]

backend relay
    timeout server 25h
    retry-on conn-failure
    http-reuse never
    http-request set-log-level silent
    http-request set-header x-forwarded-held-until %[var(txn.held_until)] if { var(txn.held_until) -m found }
    use-server h2 if { fc_http_major eq 2 }
    server h1 unix@open/relay.sock
    server h2 unix@open/relay.sock proto h2 ws h1 weight 0
)";

void add_listeners(const Settings& settings, const NodeSetup& setup, Lines& out) {
    for (const auto& address : setup.addresses) {
        const bool is_ipv6 = address.find(':') != std::string::npos;
        const auto* family = is_ipv6 ? "ipv6@" : "ipv4@";
        const auto* options = is_ipv6 ? " v6only" : "";
        out.add("bind ", family, address, ":", settings.http_port, options);
        out.add("bind ", family, address, ":", settings.https_port, options, " ssl crt-list ",
                kCertificateList, " alpn h2,http/1.1");
    }
    out.add("bind unix@open/relay.sock name relay", socket_options(setup));
    if (!settings.proxy_protocol.empty()) {
        out.add("tcp-request connection expect-proxy layer4 if { src -f balancers.acl }");
    }
}

// The client is the last address that is not trusted.
void find_client(const Settings& settings, Lines& out) {
    out.add("acl relayed so_name -m str relay");
    out.add("acl trusted so_name -m str relay");
    out.add("acl trusted src -f trusted.acl");
    out.request("set-var(txn.client) src");
    std::string condition = "trusted";
    for (std::uint64_t hop = 1; hop <= (settings.trusted.empty() ? 1 : kProxiesMax); ++hop) {
        const auto address = "req.hdr_ip(x-forwarded-for,-" + std::to_string(hop) + ")";
        out.request("set-var(txn.client) ", address, " if ", condition);
        condition.append(" { ").append(address).append(" -f trusted.acl }");
    }
    out.request("set-var(txn.held_until) req.hdr(x-forwarded-held-until) if relayed");
}

std::string client_checks(const std::string& thumbprint) {
    Lines out;
    out.refuse(403, "forbidden", "if { var(txn.client) -m ip -f ", kBlockFile, " }");
    // The cluster has one ACME account, so any node can answer a challenge without knowing of it.
    if (!thumbprint.empty()) {
        out.request(
            "return status 200 content-type text/plain lf-string \"%[path,field(4,/)].%[bin(",
            hex(thumbprint),
            ")]\" if { path -m reg '^/\\.well-known/acme-challenge/[A-Za-z0-9_-]{1,128}$' } "
            "{ var(txn.host),hex -m str -f acme.acl }");
    }
    return out.text();
}

// A request waits before the guards of its route, so that it passes those of the new version.
std::string holding_rules(const Settings& settings) {
    Lines out;
    out.add("stick-table type string len 20 size 10k expire 1m store conn_cur");
    out.add("acl gap var(txn.route),map(", kGapFile, ") -m found");
    out.request("track-sc2 var(txn.route) if gap");
    out.request("lua.hold ", settings.hold_seconds, " if gap { sc2_conn_cur le ", kHeldRequestsMax,
                " }");
    return out.text();
}

}  // namespace

std::string socket_options(const NodeSetup& setup) {
    return (setup.user ? " uid " + std::to_string(setup.user->uid) : "") + " mode 600";
}

bool may_hold_requests(const Wanted& wanted) {
    return wanted.settings.hold_seconds != 0 &&
           std::ranges::any_of(wanted.servers,
                               [](const auto& route) { return route.second.has_volume; });
}

void render_frontend(const Wanted& wanted, const NodeSetup& setup,
                     const std::string& acme_thumbprint, Config& config) {
    const Settings& settings = wanted.settings;
    Lines out;
    out.section("frontend public");
    add_listeners(settings, setup, out);
    out.add("log global");
    out.add("option dontlognull");
    out.add("log-format \"", kLogFormat, "\"");
    find_client(settings, out);
    out.request("set-var(txn.host) req.fhdr(host),lower,field(1,:),rtrim(.),bytes(0,255)");
    out.refuse(431, "the request headers are too large", "if !relayed { req.hdrs,length gt ",
               std::uint64_t{1024} * settings.max_headers_kib, " }");
    config.head += out.text() + kForwardingRules + kNormalizingRules +
                   client_checks(acme_thumbprint) + kRoutingRules +
                   (may_hold_requests(wanted) ? holding_rules(settings) : "") + kBackendChoice;
    config.files["trusted.acl"] = join(settings.trusted, "\n") + "\n";
    config.files["balancers.acl"] = join(settings.proxy_protocol, "\n") + "\n";
}

}  // namespace shoal::gateway
