// The routes of a job: the hosts and paths at which the gateway serves it, and their guards.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

enum class RouteProtocol : std::uint8_t { Http = 0, H2c = 1 };

[[nodiscard]] constexpr bool valid(RouteProtocol protocol) {
    return protocol <= RouteProtocol::H2c;
}

enum class RouteTls : std::uint8_t { Auto = 0, Internal = 1, Off = 2, Custom = 3 };

[[nodiscard]] constexpr bool valid(RouteTls tls) {
    return tls <= RouteTls::Custom;
}

// At most one method is set. A route holds the names of stored secrets, and never their values.
struct RouteAuth {
    std::string basic{};
    std::string bearer{};
    std::string jwt_keys{};  // a secret, or the https URL of a key set
    std::string jwt_issuer{};
    std::string jwt_audience{};
    std::string forward_job{};
    std::uint16_t forward_port = 0;
    std::string forward_path{};
    std::vector<std::string> forward_headers{};
    bool forward_cookies = false;  // The client gets the cookies that the forward job sets.
    bool allow_preflight = false;  // CORS preflight requests need no authentication.
    Rest rest{};
    friend bool operator==(const RouteAuth&, const RouteAuth&) = default;

    static constexpr std::size_t kReleasedFields = 9;  // see fields_in_use()
};

auto fields(Is<RouteAuth> auto& v) {
    return std::tie(v.basic, v.bearer, v.jwt_keys, v.jwt_issuer, v.jwt_audience, v.forward_job,
                    v.forward_port, v.forward_path, v.forward_headers, v.forward_cookies,
                    v.allow_preflight, v.rest);
}

struct FixedResponse {
    std::uint32_t status = 0;  // 0: the replicas respond
    std::string type{};
    std::string body{};
    Rest rest{};
    friend bool operator==(const FixedResponse&, const FixedResponse&) = default;
};

auto fields(Is<FixedResponse> auto& v) {
    return std::tie(v.status, v.type, v.body, v.rest);
}

inline constexpr std::uint32_t kDefaultWeight = 100;

struct Route {
    std::string host{};  // a name, "*.NAME" or "*"; empty: the job's name in the cluster's domain
    std::string path = "/";
    bool exact = false;
    bool prefix = false;  // the path need not end at a slash
    bool strip_path = false;
    std::uint16_t port = 0;  // 0: the job's only port
    RouteProtocol protocol = RouteProtocol::Http;
    RouteTls tls = RouteTls::Auto;
    std::string cert{};  // the two secrets of RouteTls::Custom
    std::string key{};
    bool replica_hosts = false;
    std::uint32_t weight = kDefaultWeight;
    bool sticky = false;
    std::string shard{};
    RouteAuth auth{};
    std::vector<std::string> allow{};
    std::string rate{};
    std::uint32_t concurrent = 0;
    std::uint64_t max_body = 0;
    bool breaker = false;
    std::uint32_t cache_ms = 0;
    std::uint32_t timeout_ms = 0;
    std::map<std::string, std::string> request_headers{};  // an empty value removes the header
    std::map<std::string, std::string> response_headers{};
    FixedResponse respond{};
    std::string redirect{};
    bool compress = false;
    bool rewrite_redirects = false;
    bool replica_tls = false;  // Older nodes could not decode another RouteProtocol.
    // The route does not inherit that guard from the enclosing one. In 0.5.0 none does, so these
    // need no seal.
    bool auth_off = false;
    bool allow_off = false;
    Rest rest{};
    friend bool operator==(const Route&, const Route&) = default;

    static constexpr std::size_t kReleasedFields = 26;  // see fields_in_use()

    [[nodiscard]] bool is_proxied() const { return respond.status == 0 && redirect.empty(); }
};

auto fields(Is<Route> auto& v) {
    return std::tie(v.host, v.path, v.exact, v.prefix, v.strip_path, v.port, v.protocol, v.tls,
                    v.cert, v.key, v.replica_hosts, v.weight, v.sticky, v.shard, v.auth, v.allow,
                    v.rate, v.concurrent, v.max_body, v.breaker, v.cache_ms, v.timeout_ms,
                    v.request_headers, v.response_headers, v.respond, v.redirect, v.compress,
                    v.rewrite_redirects, v.replica_tls, v.auth_off, v.allow_off, v.rest);
}

// What the cluster records about the routes of a job. It is no part of a release.
struct RouteState {
    // When the job got each route, by route_label(). Of two conflicting routes the older counts.
    std::map<std::string, WallTime> since{};
    // The overrides of `shoal route weight`: "" for the job, or the number of a slot.
    std::map<std::string, std::uint32_t> weights{};
    bool moves_sticky = false;  // Sticky clients leave the replicas whose weight is 0.
    Rest rest{};
    friend bool operator==(const RouteState&, const RouteState&) = default;

    static constexpr std::size_t kReleasedFields = 2;  // see fields_in_use()
};

auto fields(Is<RouteState> auto& v) {
    return std::tie(v.since, v.weights, v.moves_sticky, v.rest);
}

}  // namespace shoal::job
