#include "node/gateway/render.h"

#include "node/gateway/lines.h"
#include "node/gateway/lua.h"
#include "node/gateway/render_frontend.h"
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

bool any_route(const Table& table, const auto& predicate) {
    return std::ranges::any_of(table.entries,
                               [&](const auto& item) { return predicate(item.second.route); });
}

std::string global_section(const Settings& settings, const NodeSetup& setup, bool uses_lua) {
    Lines out;
    out.section("global");
    if (setup.user) {
        out.add("uid ", setup.user->uid);
        out.add("gid ", setup.user->gid);
    }
    out.add("noreuseport");  // Otherwise it would silently share a port with another HAProxy.
    out.add("maxconn 10000");
    // A buffer holds all headers. A quarter is for those that the gateway adds, and another lets it
    // read a request that exceeds the limit, and answer with 431.
    out.add("tune.bufsize ", std::uint64_t{2048} * settings.max_headers_kib);
    out.add("tune.maxrewrite ", std::uint64_t{512} * settings.max_headers_kib);
    out.add("tune.http.maxhdr ", std::uint64_t{8} * settings.max_headers_kib);
    out.add("no strict-limits");
    out.add("localpeer self");
    out.add("mworker-max-reloads 50");  // Old workers keep the streams that are still open.
    out.add("expose-experimental-directives");
    out.add("stats socket unix@", kAdminSocket, " mode 600 level admin expose-fd listeners");
    // A master that release 0.3.0 has started lacks the pipe.
    out.add(".if defined(", kLogPipeVariable, ")");
    out.add("log fd@3 len 4000 format raw daemon");  // A pipe takes up to 4,096 bytes atomically.
    out.add(".else");
    out.add("log unix@", kLogSocket, " len 4096 format raw daemon");
    out.add(".endif");
    out.add("httpclient.ssl.verify none");  // It calls only a local socket, and needs no CAs.
    out.add("ssl-default-bind-options ssl-min-ver TLSv1.2");
    if (!uses_lua) return out.text();
    // HAProxy 3.2 warns without this setting, and 3.0 rejects it.
    out.add(".if version_atleast(3.2)");
    out.add("tune.lua.bool-sample-conversion normal");
    out.add(".endif");
    out.add("lua-load-per-thread gateway.lua");
    return out.text();
}

// It changes with the versions behind the cache. That causes a reload, which empties the cache.
std::string cache_tag(const Wanted& wanted) {
    std::string versions;
    for (const auto& [id, route] : wanted.servers) {
        for (const auto& version : route.cached_versions) {
            versions.append(id).append(version);
        }
    }
    return hash_text(versions);
}

// The local peer hands the tables to the next worker. No other node is a peer.
std::string shared_sections(const Wanted& wanted, const NodeSetup& setup, bool uses_lua) {
    Lines out;
    out.section("peers self");
    out.add("bind unix@open/peer.sock", socket_options(setup));
    out.add("server self");
    out.add("table logins type binary len 32 size 10k expire 10m store gpt0");
    out.add("table per_s type binary len 20 size 100k expire 10s store gpc0,gpc0_rate(1s)");
    out.add("table per_m type binary len 20 size 100k expire 2m store gpc0,gpc0_rate(60s)");
    out.add("table per_h type binary len 20 size 100k expire 2h store gpc0,gpc0_rate(3600s)");
    if (any_route(wanted.table, [](const job::Route& route) { return route.cache_ms != 0; })) {
        out.section("cache responses");
        out.add("# ", cache_tag(wanted));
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
    files[kCertificateList] = std::move(list);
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
}

}  // namespace

Config render(const Wanted& wanted, const Materials& materials, const NodeSetup& setup,
              const Gaps& gaps) {
    const bool uses_lua =
        may_hold_requests(wanted) || any_route(wanted.table, [](const job::Route& route) {
            return !route.auth.basic.empty() || !route.auth.forward_job.empty() ||
                   route.max_body != 0;
        });
    Config out{.head = global_section(wanted.settings, setup, uses_lua) + kDefaultsSection +
                       shared_sections(wanted, setup, uses_lua),
               .blocks = wanted.blocks};
    render_frontend(wanted, setup, materials.acme_thumbprint, out);
    for (const auto& [id, end] : gaps) {
        out.gaps[id] = std::to_string(end.ms / 1000);
    }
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
