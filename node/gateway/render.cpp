#include "node/gateway/render.h"

#include "node/gateway/access_log.h"
#include "node/gateway/lines.h"
#include "node/gateway/lua.h"
#include "node/gateway/render_route.h"
#include "node/gateway/text.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

constexpr const char* kDefaultsSection = R"(
defaults
    mode http
    timeout connect 500ms
    timeout http-request 10s
    timeout http-keep-alive 60s
    timeout client 5m
    timeout server 5m
    timeout tunnel 1h
    option idle-close-on-response
    retries 3
    option redispatch 1
    retry-on conn-failure empty-response
    balance roundrobin
)";

// These rules find the client, and give each path one spelling. Otherwise "/x/../admin" or
// "/admin;x" would pass the guards of "/admin".
constexpr const char* kNormalizingRules = R"(
    acl trusted src -f trusted.acl
    http-request set-var(txn.client) src
    http-request set-var(txn.client) req.hdr_ip(x-forwarded-for,-1) if trusted
    http-request set-var(txn.host) req.fhdr(host),lower,field(1,:),rtrim(.),bytes(0,255)
    http-request set-var(txn.scheme) ssl_fc,iif(https,http)
    http-request set-var(txn.scheme) str(https) if trusted { req.hdr(x-forwarded-proto) -m str https }
    http-request del-header forwarded
    http-request del-header x-forwarded -m beg
    http-request del-header x_forwarded -m beg
    http-request del-header x_real_ip
    http-request set-header x-forwarded-for %[var(txn.client)]
    http-request set-header x-real-ip %[var(txn.client)]
    http-request set-header x-forwarded-proto %[var(txn.scheme)]
    http-request set-header x-forwarded-host %[req.fhdr(host)]
    http-request normalize-uri percent-decode-unreserved strict if { path -i -m reg '%(2[de]|[3-7])' }
    http-request normalize-uri path-strip-dot
    http-request normalize-uri path-strip-dotdot full
    http-request set-var(txn.path) 'path,regsub(";[^/]*",,g),url_dec,regsub(/+,/,g),bytes(0,1024)'
    http-request deny deny_status 400 unless { var(txn.path) -m found }
    http-request deny deny_status 400 if { path,url_dec -m reg '/\.\.?(/|;|$)' } || { path -m sub %00 }
)";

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
    use_backend %[var(txn.route)]
)";

bool any_route(const Table& table, const auto& predicate) {
    return std::ranges::any_of(table.entries,
                               [&](const auto& item) { return predicate(item.second.route); });
}

std::string socket_options(const NodeSetup& setup) {
    return (setup.user ? " uid " + std::to_string(setup.user->uid) : "") + " mode 600";
}

std::string global_section(const NodeSetup& setup, bool uses_lua) {
    Lines out;
    out.section("global");
    if (setup.user) {
        out.add("uid ", setup.user->uid);
        out.add("gid ", setup.user->gid);
    }
    out.add("noreuseport");  // Otherwise it would silently share a port with another HAProxy.
    out.add("maxconn 10000");
    out.add("no strict-limits");
    out.add("localpeer self");
    out.add("mworker-max-reloads 50");  // Old workers keep the streams that are still open.
    out.add("expose-experimental-directives");
    out.add("stats socket unix@", kAdminSocket, " mode 600 level admin expose-fd listeners");
    out.add("log unix@", kLogSocket, " len 4096 format raw daemon");
    out.add("httpclient.ssl.verify none");  // It calls only a local socket, and needs no CAs.
    out.add("ssl-default-bind-options ssl-min-ver TLSv1.2");
    if (uses_lua) out.add("lua-load-per-thread gateway.lua");
    return out.text();
}

// The local peer hands the tables to the next worker. No other node is a peer.
std::string shared_sections(const Table& table, const NodeSetup& setup, bool uses_lua) {
    Lines out;
    out.section("peers self");
    out.add("bind unix@open/peer.sock", socket_options(setup));
    out.add("server self");
    out.add("table logins type binary len 32 size 10k expire 10m store gpt0");
    out.add("table per_s type binary len 20 size 100k expire 10s store gpc0,gpc0_rate(1s)");
    out.add("table per_m type binary len 20 size 100k expire 2m store gpc0,gpc0_rate(60s)");
    out.add("table per_h type binary len 20 size 100k expire 2h store gpc0,gpc0_rate(3600s)");
    if (any_route(table, [](const job::Route& route) { return route.cache_ms != 0; })) {
        out.section("cache responses");
        out.add("total-max-size 16");
        out.add("max-object-size 1048576");
        out.add("max-age 86400");
        out.add("process-vary on");
    }
    if (!uses_lua) return out.text();
    out.section("frontend inner");
    out.add("bind unix@open/inner.sock", socket_options(setup));
    out.request("set-var(txn.backend) req.hdr(shoal-backend)");
    out.request("del-header shoal-backend");
    out.add("use_backend %[var(txn.backend)]");
    out.section("backend agent");
    out.add("server agent unix@", kLoginSocket);
    return out.text();
}

std::string frontend_section(const Settings& settings, const NodeSetup& setup,
                             const std::string& thumbprint) {
    Lines head;
    head.section("frontend public");
    for (const auto& address : setup.addresses) {
        const bool is_ipv6 = address.find(':') != std::string::npos;
        const auto* family = is_ipv6 ? "ipv6@" : "ipv4@";
        const auto* options = is_ipv6 ? " v6only" : "";
        head.add("bind ", family, address, ":", settings.http_port, options);
        head.add("bind ", family, address, ":", settings.https_port, options,
                 " ssl crt-list certificates.list alpn h2,http/1.1");
    }
    head.add("log global");
    head.add("option dontlognull");
    head.add("log-format \"", kLogFormat, "\"");
    Lines checks;
    checks.refuse(403, "forbidden", "if { var(txn.client) -m ip -f ", kBlockFile, " }");
    // The cluster has one ACME account, so any node can answer a challenge without knowing of it.
    if (!thumbprint.empty()) {
        checks.request(
            "return status 200 content-type text/plain lf-string \"%[path,field(4,/)].%[bin(",
            hex(thumbprint),
            ")]\" if { path -m reg '^/\\.well-known/acme-challenge/[A-Za-z0-9_-]{1,128}$' } "
            "{ var(txn.host),hex -m str -f acme.acl }");
    }
    return head.text() + kNormalizingRules + checks.text() + kRoutingRules;
}

std::string listener_lines(const Settings& settings, const NodeSetup& setup) {
    std::string out;
    for (const auto& address : setup.addresses) {
        for (const auto port : {settings.http_port, settings.https_port}) {
            out.append(address).append(" ").append(std::to_string(port)).append("\n");
        }
    }
    return out;
}

// Returns the names that have a certificate.
std::set<std::string> add_certificates(const Materials& materials, Files& files) {
    std::set<std::string> out;
    std::string list;
    for (const auto& certificate : materials.certificates) {
        const auto name = "c" + hash_text(certificate.pem) + ".pem";
        files[name] = certificate.pem;
        list.append(name).append(" ").append(join(certificate.names, " ")).append("\n");
        out.insert(certificate.names.begin(), certificate.names.end());
    }
    files["certificates.list"] = std::move(list);
    return out;
}

template <class Value>
const Value& value_or_empty(const std::map<std::string, Value>& map, const std::string& key) {
    static const Value kEmpty{};
    const auto found = map.find(key);
    return found == map.end() ? kEmpty : found->second;
}

void add_lists(const Wanted& wanted, Files& files) {
    auto& routes = files["routes.map"];
    auto& acme = files["acme.acl"];
    const auto with_replicas = hosts_with_replicas(wanted.table);
    for (const auto& [key, entry] : wanted.table.entries) {
        const job::Route& route = entry.route;
        routes.append(key).append(" ").append(entry.id).append("\n");
        if (route.tls == job::RouteTls::Auto) acme.append(hex(route.host)).append("\n");
        if (!with_replicas.contains(route.host)) continue;
        routes.append(match_key("+." + route.host, route)).append(" ");
        routes.append(route.replica_hosts ? replica_backend(entry) : entry.id).append("\n");
    }
    files["trusted.acl"] = join(wanted.settings.trusted, "\n") + "\n";
}

}  // namespace

Config render(const Wanted& wanted, const Materials& materials, const NodeSetup& setup) {
    const bool uses_lua = any_route(wanted.table, [](const job::Route& route) {
        return !route.auth.basic.empty() || !route.auth.forward_job.empty();
    });
    Config out{.head = global_section(setup, uses_lua) + kDefaultsSection +
                       shared_sections(wanted.table, setup, uses_lua) +
                       frontend_section(wanted.settings, setup, materials.acme_thumbprint),
               .blocks = wanted.blocks};
    if (uses_lua) out.files["gateway.lua"] = kLuaScript;
    add_lists(wanted, out.files);
    out.files[kListenerFile] = listener_lines(wanted.settings, setup);
    const auto secured = add_certificates(materials, out.files);
    const Credentials missing{.error = "the credentials are missing"};
    for (const auto& [key, entry] : wanted.table.entries) {
        const job::Route& route = entry.route;
        const bool needs_secret =
            !(route.auth.basic + route.auth.bearer + route.auth.jwt_keys).empty();
        const auto page = wanted.maintenance.find(route.host);
        render_route(
            {.entry = entry,
             .servers = value_or_empty(wanted.servers, entry.id),
             .credentials = needs_secret && !materials.credentials.contains(entry.id)
                                ? missing
                                : value_or_empty(materials.credentials, entry.id),
             .settings = wanted.settings,
             .maintenance_page = page == wanted.maintenance.end() ? nullptr : &page->second,
             .has_certificate = secured.contains(route.host)},
            out);
    }
    return out;
}

}  // namespace shoal::gateway
