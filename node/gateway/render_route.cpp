#include "node/gateway/render_route.h"

#include "node/gateway/lines.h"
#include "node/gateway/render_rewriting.h"
#include "node/gateway/text.h"
#include "node/job/cidr.h"
#include "node/job/route_rules.h"

#include <algorithm>

namespace shoal::gateway {
namespace {

constexpr const char* kDefaultMaintenancePage =
    "<!doctype html><title>Maintenance</title><h1>This site is down for maintenance.</h1>\n";
// A replica gets its stop signal when no gateway is connected, so idle connections must end soon.
constexpr const char* kPoolOptions = " pool-purge-delay 250ms";

constexpr const char* kBreakerOptions =
    " check inter 60s fastinter 1s downinter 1s rise 2 observe layer7 error-limit 5 on-error "
    "mark-down";
// Event streams and gRPC are left out, because their messages must arrive at once.
constexpr const char* kCompressedTypes =
    "text/html text/css text/plain text/javascript text/xml text/csv text/markdown image/svg+xml "
    "application/javascript application/json application/xml application/xhtml+xml "
    "application/rss+xml application/atom+xml application/ld+json application/manifest+json "
    "application/wasm";

// A container's certificate is rarely issued for its address, so it is not verified.
std::string protocol_options(bool is_http2, bool has_tls) {
    if (!has_tls) return is_http2 ? " proto h2" : "";
    return std::string{" ssl verify none sni var(txn.host)"} + (is_http2 ? " alpn h2" : "");
}

std::string shard_sample(const std::string& shard) {
    // HAProxy cannot hash an address, and `concat` turns it into text.
    if (shard == "client") return "var(txn.client),concat(.)";
    if (shard == "path") return "var(txn.path)";
    const auto name = "(" + shard.substr(shard.find(':') + 1) + ")";
    if (shard.starts_with("header:")) return "req.fhdr" + name;
    return (shard.starts_with("cookie:") ? "req.cook" : "url_param") + name;
}

std::map<std::string, ServerLine> server_lines(const Servers& servers, bool breaker) {
    std::map<std::string, ServerLine> out;
    for (const auto& [name, server] : servers) {
        out[name] = {server.address + protocol_options(server.h2c, server.tls) + kPoolOptions +
                         (breaker ? kBreakerOptions : ""),
                     server.weight};
    }
    return out;
}

class RouteRenderer {
public:
    RouteRenderer(const RouteInputs& inputs, Config& out)
        : in_(inputs), route_(inputs.entry.route), id_(inputs.entry.id), out_(out) {}

    void render() {
        // The rules name the jobs, so that a route that moves to another job is reloaded.
        rules_.add("# ", hash_text(in_.entry.job));
        require_https();
        limit_clients();
        serve_maintenance_page();
        authenticate();
        limit_body();
        use_cache();
        compress();
        set_timeout();
        if (route_.replica_hosts) add_replica_backend();
        Backend& backend = out_.backends[id_];
        backend.servers = server_lines(in_.servers.replicas, route_.breaker);
        backend.picks = choose_server();
        render_rewriting(in_.entry, rules_);
        respond();
        if (has_picks()) rules_.add("use-server %[var(txn.pick)] if { var(txn.pick) -m found }");
        if (in_.entry.job.empty()) add_api();
        backend.rules = rules_.text();
    }

private:
    // The name changes with the content, so that the rules do too.
    std::string add_file(const std::string& content, std::string_view extension) {
        auto name = id_ + "." + hash_text(content).append(extension);
        out_.files[name] = content;
        return name;
    }

    void require_https() {
        if (route_.tls == job::RouteTls::Off) return;
        constexpr const char* kPlain = "{ var(txn.scheme) -m str http }";
        if (!in_.has_certificate) {
            const bool is_confidential = in_.entry.safe_defaults || job::has_auth(route_) ||
                                         in_.entry.job.empty() || route_.tls != job::RouteTls::Auto;
            if (is_confidential)
                rules_.refuse(503, "this host has no certificate yet", "if ", kPlain);
            return;
        }
        // A client that names no port has come through port 80, and so expects port 443.
        if (in_.settings.https_port != 443) {
            rules_.request("redirect prefix https://%[var(txn.host)]:", in_.settings.https_port,
                           " code 308 if ", kPlain, " { req.fhdr(host) -m sub : }");
        }
        rules_.request("redirect prefix https://%[var(txn.host)] code 308 if ", kPlain);
    }

    void limit_clients() {
        std::string allowed;
        for (const auto& range : route_.allow) {
            allowed.append(job::parse_cidr(range).value_or("")).append("\n");
        }
        if (!allowed.empty()) {
            rules_.refuse(403, "forbidden", "unless { var(txn.client) -m ip -f ",
                          add_file(allowed, ".acl"), " }");
        }
        constexpr const char* kTooMany = "too many requests";
        if (const auto rate = job::parse_rate(route_.rate)) {
            rules_.request("track-sc0 var(txn.client),ipmask(32,64),concat(:", id_,
                           "),sha1 table self/per_", std::string(1, rate->unit));
            rules_.refuse(429, kTooMany, "hdr retry-after ", rate->unit == 's' ? 1U : 60U,
                          " if { sc0_gpc0_rate ge ", rate->count, " }");
            rules_.request("sc-inc-gpc0(0)");
        }
        if (route_.concurrent != 0) {
            rules_.refuse(429, kTooMany, "if { be_conn gt ", route_.concurrent, " }");
        }
    }

    void serve_maintenance_page() {
        const std::string* page = in_.maintenance_page;
        if (page == nullptr) return;
        const bool is_usable = !page->empty() && page->size() <= job::kFixedBodyMax;
        rules_.request("return status 503 content-type \"text/html; charset=utf-8\" file ",
                       add_file(is_usable ? *page : kDefaultMaintenancePage, ".html"),
                       " hdr retry-after 60 if TRUE");
    }

    void authenticate() {
        const job::RouteAuth& auth = route_.auth;
        if (!in_.credentials.error.empty() && !in_.credentials.is_partial) {
            return rules_.refuse(503, "authentication is not available", "if TRUE");
        }
        if (job::has_auth(route_)) exempt_preflights();
        if (!auth.basic.empty()) check_login();
        if (!auth.jwt_keys.empty()) check_jwt();
        if (!auth.forward_job.empty()) ask_service();
        if (auth.bearer.empty()) return;
        std::string digests;
        for (const auto& digest : in_.credentials.token_digests) {
            digests.append(hex(digest)).append("\n");
        }
        unauthorized("!{ http_auth_bearer,sha2(256),hex -m str -f ", add_file(digests, ".tokens"),
                     " }");
    }

    // Defines the condition `checked`, which holds for each request that needs authentication.
    void exempt_preflights() {
        rules_.add("acl checked var(txn.preflight,0) -m int 0");
        if (!route_.auth.allow_preflight) return;
        rules_.request(
            "set-var(txn.preflight) int(1) if METH_OPTIONS { req.hdr(origin) -m found } "
            "{ req.hdr(access-control-request-method) -m found } "
            "!{ req.hdr(content-length) -m int gt 0 } !{ req.hdr(transfer-encoding) -m found }");
        // The replica may rely on the gateway having checked this header.
        rules_.request("del-header authorization if !checked");
    }

    void unauthorized(const auto&... condition) {
        rules_.refuse(401, "unauthorized", "hdr www-authenticate Bearer if checked ", condition...);
    }

    // The agent checks the hash, and HAProxy remembers a success until the users change.
    void check_login() {
        rules_.request("set-var(txn.login) req.fhdr(authorization),concat(:", id_, ":",
                       hash_text(in_.credentials.users), "),sha2(256)");
        rules_.add("acl known var(txn.login),table_gpt0(self/logins) eq 1");
        rules_.add("acl known var(txn.preflight) -m found");
        rules_.request("auth realm shoal if checked !{ var(txn.login) -m found }");
        rules_.request("lua.login ", id_, " unless known");
        rules_.refuse(503, "authentication is not available",
                      "if !known !{ var(txn.asked) -m int 200 401 }");
        rules_.request("auth realm shoal if !known !{ var(txn.asked) -m int 200 }");
        rules_.request("track-sc1 var(txn.login) table self/logins unless known");
        rules_.request("sc-set-gpt0(1) 1 unless known");
    }

    // The algorithm is that of the key, and never the one that the token names.
    void check_jwt() {
        constexpr const char* kClaim = "var(txn.jwt),jwt_payload_query('$.";
        rules_.request("set-var(txn.jwt) http_auth_bearer");
        rules_.request("set-var(txn.now) date");
        rules_.add("acl signed always_false");
        for (const auto& key : in_.credentials.keys) {
            rules_.add("acl signed var(txn.jwt),jwt_verify(", key.algorithm, ",",
                       add_file(key.pem, ".pub"), ") -m int 1");
        }
        unauthorized("!signed");
        unauthorized("!{ ", kClaim, "exp','int'),sub(txn.now) -m int gt 0 }");
        unauthorized("{ ", kClaim, "nbf','int'),sub(txn.now) -m int gt 0 }");
        if (!route_.auth.jwt_issuer.empty()) {
            unauthorized("!{ ", kClaim, "iss'),hex -m str ", hex(route_.auth.jwt_issuer), " }");
        }
        if (route_.auth.jwt_audience.empty()) return;
        for (const auto* place : {"", "[0]", "[1]", "[2]", "[3]", "[4]", "[5]", "[6]", "[7]"}) {
            rules_.add("acl addressed ", kClaim, "aud", place, "'),hex -m str ",
                       hex(route_.auth.jwt_audience));
        }
        unauthorized("!addressed");
    }

    void ask_service() {
        const job::RouteAuth& auth = route_.auth;
        const auto backend = id_ + "a";
        out_.backends[backend] = {.rules = "    # " + hash_text(auth.forward_job) + "\n",
                                  .servers = server_lines(in_.servers.forward, false)};
        rules_.request("lua.forward ", backend, " ",
                       hex(auth.forward_path.empty() ? "/" : auth.forward_path), " ",
                       hex("," + lower(join(auth.forward_headers, ","))));
        rules_.refuse(503, "authentication is not available",
                      "if checked !{ var(txn.asked) -m found }");
        rules_.add("acl admitted var(txn.asked) -m int 200:299");
        rules_.request("use-service lua.refusal if checked !admitted");
        rules_.refuse(431, "the headers of the authentication service are too large",
                      "if { var(txn.overflow) -m found }");
        if (auth.forward_cookies) rules_.add("http-response lua.cookies if admitted");
    }

    void limit_body() {
        if (route_.max_body == 0) return;
        // `req.hdr_val` would overflow at 2 GiB.
        rules_.refuse(413, "the request is too large", "if { req.hdr(content-length) -m int gt ",
                      route_.max_body, " }");
        rules_.add("filter lua.body_limit");
        rules_.request("set-var(txn.body_limit) int(", route_.max_body,
                       ") unless { req.hdr(content-length) -m found }");
        // A filter cannot respond itself. Its error becomes a 400.
        rules_.add(
            "http-error status 400 content-type text/plain string \"the request is too large or "
            "malformed\\n\"");
        rules_.add("http-after-response set-status 413 if { var(txn.too_large) -m found }");
    }

    // HAProxy itself caches no request that has an Authorization header.
    void use_cache() {
        if (route_.cache_ms == 0) return;
        constexpr const char* kPublic =
            "!{ res.hdr(set-cookie) -m found } !{ var(txn.private) -m found }";
        rules_.request(
            "set-var(txn.private) bool(1) if { req.hdr(cookie) -m found } || "
            "{ req.hdr(upgrade) -m found } || { req.hdr(authorization) -m found }");
        // A proxy may pass on a client's headers, and the cache's key includes neither of these.
        rules_.request("set-var(req.host) req.fhdr(host)");
        rules_.request(
            "set-var(txn.private) bool(1) if !{ req.fhdr(x-forwarded-host),strcmp(req.host) eq 0 "
            "}");
        rules_.request("del-header x-forwarded-port unless { var(txn.private) -m found }");
        rules_.add("filter cache responses");
        rules_.request("cache-use responses unless { var(txn.private) -m found }");
        rules_.add("http-response set-header cache-control max-age=", route_.cache_ms / 1000,
                   " if { status 200 } !{ res.hdr(cache-control) -m found } ", kPublic);
        rules_.add("http-response cache-store responses if ", kPublic);
    }

    // The filter follows that of the cache, which so stores one response for all clients.
    void compress() {
        if (!route_.compress) return;
        rules_.add("filter compression");
        rules_.add("compression algo gzip");
        rules_.add("compression type ", kCompressedTypes);
    }

    void set_timeout() {
        const auto is_h2c = [](const Target& one) {
            return one.protocol == job::RouteProtocol::H2c;
        };
        if (route_.timeout_ms != 0) {
            rules_.add("timeout server ", route_.timeout_ms);
            if (route_.timeout_ms > 3'600'000) rules_.add("timeout tunnel ", route_.timeout_ms);
        } else if (std::ranges::any_of(in_.entry.targets, is_h2c)) {
            rules_.add("timeout server 1h");
        }
    }

    void respond() {
        const job::FixedResponse& response = route_.respond;
        if (response.status == 0) return;
        if (response.body.empty()) return rules_.request("return status ", response.status);
        rules_.request("set-var(txn.fixed) bool(1)");
        rules_.request("return status ", response.status, " content-type text/plain file ",
                       add_file(response.body, ".body"));
        if (response.type.empty()) return;
        rules_.add("http-after-response set-header content-type ", literal(response.type),
                   " if { var(txn.fixed) -m found }");
    }

    // It has the same guards, but no other replica to try.
    void add_replica_backend() {
        const auto name = replica_backend(in_.entry);
        Lines rules = rules_;
        rules.request("set-var(txn.to) var(txn.host),field(1,.),map(", name, ".map)");
        rules.refuse(503, "this replica is not available", "unless { var(txn.to) -m found }");
        rules.request(
            "set-dst 'var(txn.to),regsub(\"^.?(.*).:[0-9]+$\",\"\\1\")' if { var(txn.to) -m beg [ "
            "}");
        rules.request("set-dst var(txn.to),field(1,:) unless { var(txn.to) -m beg [ }");
        rules.request("set-dst-port var(txn.to),field(-1,:)");
        Picks picks = replica_picks(in_.servers.replicas, in_.entry.job);
        if (rewrites_by_version(in_.entry)) {
            rules.request("set-var(txn.earlier) var(txn.to),map(", name, ".map)");
            for (const auto& [key, server] : in_.servers.replicas) {
                if (server.is_fallback) picks[server.address] = server.address;
            }
        }
        render_rewriting(in_.entry, rules);
        rules.add("server replica 0.0.0.0:0",
                  protocol_options(route_.protocol == job::RouteProtocol::H2c, route_.replica_tls),
                  kPoolOptions);
        out_.backends[name] = {.rules = rules.text(), .picks = std::move(picks)};
    }

    [[nodiscard]] bool has_picks() const {
        return route_.sticky || !route_.shard.empty() || rewrites_by_version(in_.entry);
    }

    // Sets txn.pick to the name of a server, unless HAProxy may take the next one.
    Picks choose_server() {
        const Servers& servers = in_.servers.replicas;
        const auto map = "map(" + id_ + ".map)";
        Picks out;
        if (!route_.shard.empty()) {
            rules_.request("set-var(txn.pick) ", shard_sample(route_.shard), ",crc32(1),mod(",
                           kShardBuckets, "),", map);
            out = shard_picks(servers);
        } else if (route_.sticky) {
            follow_cookie(map);
            out = sticky_picks(servers);
        }
        if (!rewrites_by_version(in_.entry)) return out;
        // HAProxy's own choice would come after the rewriting, which depends on it.
        rules_.request("set-var(txn.pick) rand(", kShardBuckets, "),", map,
                       " unless { var(txn.pick) -m found }");
        rules_.request("set-var(txn.earlier) var(txn.pick),", map);
        out.merge(shard_picks(servers));
        for (const auto& [name, server] : servers) {
            if (server.is_fallback) out[name] = name;
        }
        return out;
    }

    // The cookie is the key of sticky_picks() that leads to the server which has responded.
    void follow_cookie(const std::string& map) {
        rules_.request("set-var(txn.had) req.cook(shoal-", id_, ")");
        rules_.request("set-var(txn.pick) var(txn.had),", map);
        rules_.add("http-response set-var(txn.server) srv_name");
        rules_.add("http-response set-var(txn.has) srv_name,field(1,_)");
        rules_.add("http-response set-var(txn.has) var(txn.has),concat(c) if !{ var(txn.has),", map,
                   ",strcmp(txn.server) eq 0 } { var(txn.has),concat(c),", map,
                   ",strcmp(txn.server) eq 0 }");
        rules_.add(
            "http-response add-header set-cookie \"shoal-", id_,
            "=%[var(txn.has)]; Path=/; HttpOnly; SameSite=Lax\" if { var(txn.has) -m found } "
            "!{ var(txn.had),strcmp(txn.has) eq 0 }");
    }

    void add_api() {
        rules_.request("set-header host localhost");
        rules_.add("server agent unix@", kApiSocket);
    }

    const RouteInputs& in_;
    const job::Route& route_;
    const std::string& id_;
    Config& out_;
    Lines rules_;
};

}  // namespace

std::string replica_backend(const Entry& entry) {
    return entry.id + "n";
}

void render_route(const RouteInputs& inputs, Config& out) {
    RouteRenderer{inputs, out}.render();
}

}  // namespace shoal::gateway
