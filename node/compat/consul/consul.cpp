#include "node/compat/consul/consul.h"

#include "node/compat/consul/consul_agent.h"
#include "node/compat/consul/consul_parameters.h"
#include "node/compat/consul/consul_reads.h"
#include "node/compat/consul/consul_values.h"
#include "node/compat/consul/consul_words.h"

#include <array>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

struct UnsupportedEndpoint {
    std::string_view prefix;  // behind "/v1/"
    std::string_view why;
};

constexpr std::string_view kNoQuorum =
    "Sessions, locks and transactions need a quorum, which shoal does not have: two clients might "
    "both be told that they lead";
constexpr std::string_view kNoMesh = "shoal has no service mesh";
constexpr std::string_view kNoTokens = "shoal has no ACL API; manage tokens with `shoal access`";
constexpr std::string_view kOnlyLocal =
    "The catalog is not written directly; use /v1/agent/service/register and deregister";
constexpr std::string_view kOneCluster = "shoal has no peers, namespaces or partitions";
constexpr std::string_view kOwnCommands = "Nodes are managed with the shoal command";

// Consul's endpoints that shoal does not support, with the reason. The first match counts.
constexpr auto kUnsupported = std::to_array<UnsupportedEndpoint>(
    {{"session/", kNoQuorum},
     {"txn", kNoQuorum},
     {"lock", kNoQuorum},
     {"acl/", kNoTokens},
     {"agent/token/", kNoTokens},
     {"agent/connect/", kNoMesh},
     {"agent/metrics", "Metrics are served by --face prometheus"},
     {"agent/maintenance", "Nodes have no maintenance mode; use /v1/agent/service/maintenance/ID"},
     {"agent/host", kOwnCommands},
     {"agent/join/", kOwnCommands},
     {"agent/leave", kOwnCommands},
     {"agent/force-leave/", kOwnCommands},
     {"agent/monitor", kOwnCommands},
     {"agent/reload", kOwnCommands},
     {"operator/", kOwnCommands},
     {"catalog/register", kOnlyLocal},
     {"catalog/deregister", kOnlyLocal},
     {"catalog/connect/", kNoMesh},
     {"catalog/gateway-services/", kNoMesh},
     {"health/connect/", kNoMesh},
     {"health/ingress/", kNoMesh},
     {"config", kNoMesh},
     {"connect/", kNoMesh},
     {"discovery-chain/", kNoMesh},
     {"coordinate/", "shoal has no network coordinates"},
     {"event/", "shoal has no user events; watch a key instead"},
     {"query", "shoal has no prepared queries; use /v1/health/service/NAME"},
     {"snapshot", "shoal has no snapshots of this API; use `consul kv export`"},
     {"internal/", "shoal does not serve Consul's web interface"},
     {"exported-services", kOneCluster},
     {"namespace", kOneCluster},
     {"partition", kOneCluster},
     {"peering", kOneCluster}});

// False: Consul has no such endpoint either.
bool answer_endpoint(const FaceCall& call, const std::string& path) {
    constexpr std::string_view kVersion = "/v1/";
    constexpr std::string_view kValues = "/v1/kv/";
    if (path.starts_with(kValues)) {
        consul::answer_values(call, path.substr(kValues.size()));
        return true;
    }
    if (consul::answer_agent(call, path) || consul::answer_read(call, path)) return true;
    for (const auto& [prefix, why] : kUnsupported) {
        if (!path.starts_with(std::string{kVersion}.append(prefix))) continue;
        call.respond(consul::plain(501, std::string{why}));
        return true;
    }
    return false;
}

Face::Variables consul_variables(const std::string& address) {
    // Spring's own variables would override the server that an application.yml names.
    const auto colon = address.rfind(':');
    return {{"CONSUL_HTTP_ADDR", address},
            {"SHOAL_CONSUL_HOST", address.substr(0, colon)},
            {"SHOAL_CONSUL_PORT", address.substr(colon + 1)}};
}

}  // namespace

const Face kConsulFace{.name = "consul",
                       .port = 8500,
                       .can_write = true,
                       .variables = consul_variables,
                       .answer = answer_consul,
                       .serves_values = true};

void answer_consul(const FaceCall& call) {
    if (auto refusal = consul::refuse_parameters(call)) return call.respond(std::move(*refusal));
    const auto& path = call.request.path;
    if (answer_endpoint(call, path)) return;
    // Consul redirects such a path, and only reads survive a redirect.
    if (call.request.method == "GET" && answer_endpoint(call, consul::single_slashes(path))) return;
    call.respond(consul::plain(404, "Unknown API path " + path));
}

}  // namespace shoal::host
