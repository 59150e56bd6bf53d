#include "node/host/features/gateway/feature.h"

#include "node/host/features/gateway/handlers.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/gateway/views.h"
#include "node/platform/sys/lowered_limit.h"

#include <array>

namespace shoal::host {
namespace {

constexpr std::array kGatewayRoutes{
    route<api::kListRoutes, gateway::list_routes>(),
    route<api::kShowRouteLog, gateway::list_requests>(),
    route<api::kSetMaintenance, gateway::set_maintenance>(),
    route<api::kEndMaintenance, gateway::end_maintenance>(),
    route<api::kListBlocks, gateway::list_blocks>(),
    route<api::kPutBlock, gateway::put_block>(),
    route<api::kRemoveBlock, gateway::delete_block>(),
    route<api::kListCertificates, gateway::list_certificates>(),
    route<api::kShowCa, gateway::show_ca>(),
    route<api::kRenewCertificate, gateway::renew_certificate>(),
    route<api::kShowGateway, gateway::show_gateway>(),
    route<api::kChangeGateway, gateway::put_settings>(),
};

}  // namespace

GatewayFeature::GatewayFeature(asio::io_context& loop, Node& node)
    : Feature(kGatewayRoutes), loop_(loop), node_(node) {}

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
