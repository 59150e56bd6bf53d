#include "node/host/features/gateway/feature.h"

#include "node/host/features/gateway/handlers.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/gateway/views.h"
#include "node/platform/sys/lowered_limit.h"

#include <array>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kGatewayShapes = std::to_array<Shape>({
    {"RouteService", "job:text port:number weight:number"},
    {"RouteReplica", "replica:text node:text address:text canary:flag share:number"},
    {"Route", "route:text host:text path:text url:text job:job tls:text state:text maintenance:flag services:[RouteService] replicas:[RouteReplica] settings:RouteSettings problems:[text] notes:[text]"},
    {"RouteRequest", "time:text client:text method:text host:text path:text status:number bytes:number duration_ms:number route:text job:job replica:text"},
    {"Block", "range:text expires?:text"},
    {"Certificate", "host:text job:job source:text problem:text issuer?:text issued?:text expires?:text"},
});

constexpr auto kGatewayRoutes = std::to_array<Route>({
    {"GET", "/v1/routes", Who::Member, "url:text", "", "[Route]", "lists the routes with their state on this node, or the one that serves a URL", gateway::list_routes},
    {"GET", "/v1/routes/logs", Who::Member, "since:number host:text", "", "cursor:number requests:[RouteRequest]", "returns the last requests at the gateway of this node", gateway::list_requests},
    {"PUT", "/v1/routes/{host}/maintenance", Who::Member, kOfWrite, "page?:text", "Written host:text", "makes a host respond with a maintenance page", gateway::set_maintenance},
    {"DELETE", "/v1/routes/{host}/maintenance", Who::Member, kOfWrite, "", "Written host:text", "ends the maintenance of a host", gateway::end_maintenance},
    {"GET", "/v1/blocks", Who::Member, "", "", "[Block]", "lists the blocked address ranges", gateway::list_blocks},
    {"PUT", "/v1/blocks/{range}", Who::Member, kOfWrite, "for_ms?:number|text", "Written range:text", "blocks an address range at all gateways", gateway::put_block},
    {"DELETE", "/v1/blocks/{range}", Who::Member, kOfWrite, "", "Written range:text", "removes a block", gateway::delete_block},
    {"GET", "/v1/certificates", Who::Member, "", "", "[Certificate]", "lists the certificates of the routes", gateway::list_certificates},
    {"GET", "/v1/certificates/ca", Who::Member, "", "", "pem:text", "returns the certificate of the cluster's CA", gateway::show_ca},
    {"POST", "/v1/certificates/{host}/renew", Who::Member, kOfWrite, "{}", "Written host:text", "requests a new certificate from the ACME CA", gateway::renew_certificate},
    {"GET", "/v1/gateway", Who::Member, "", "", "state:text error:text settings:{text}", "returns the settings of the gateway, and its state on this node", gateway::show_gateway},
    {"PUT", "/v1/gateway", Who::Member, kOfWrite, "settings:{text}", "Written name:text warnings?:[text]", "changes settings of the gateway; an empty value restores the default", gateway::put_settings},
});

// clang-format on

}  // namespace

GatewayFeature::GatewayFeature(asio::io_context& loop, Node& node)
    : Feature(kGatewayRoutes, kGatewayShapes), loop_(loop), node_(node) {}

void GatewayFeature::begin(Member& /*member*/) {
    supervisor_ =
        std::make_shared<gateway::Supervisor>(loop_, node_, [this] { return make_api_server_(); });
    supervisor_->watch();
}

void GatewayFeature::end() {
    if (supervisor_) supervisor_->shut_down();
    supervisor_.reset();
}

api::Warnings GatewayFeature::warnings(const Member& member) const {
    if (!supervisor_ || supervisor_->report().snapshot->wanted.table.empty()) return {};
    return gateway::GatewayView{member, *supervisor_}.warnings();
}

LimitUses GatewayFeature::limits(const Member& member) const {
    const auto now = member.clock().wall();
    std::size_t count = 0;
    for (const auto& [range, until] : gateway::read_blocks(member.cluster())) {
        if (gateway::is_in_force(until, now)) ++count;
    }
    return {{"the gateway blocks many addresses", count, lowered_in_tests(gateway::kBlocksMax),
             "blocks", "remove some, or block larger ranges"}};
}

std::string GatewayFeature::metrics() const {
    return gateway::gateway_metrics(*supervisor_, node_.clock().wall());
}

}  // namespace shoal::host
