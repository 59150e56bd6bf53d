#include "node/host/features/nodes/feature.h"

#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/features/nodes/address_watch.h"
#include "node/host/features/nodes/auto_rebalance.h"
#include "node/host/features/nodes/cluster_routes.h"
#include "node/host/features/nodes/failover_route.h"
#include "node/host/features/nodes/forget_route.h"
#include "node/host/features/nodes/maintenance_routes.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/host/features/nodes/memory_warnings.h"
#include "node/host/features/nodes/waiting_deletions.h"
#include "placement/rules/defaults/cut_off.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <array>
#include <utility>

namespace shoal::host {
namespace {

constexpr std::array kNodeRoutes{
    route<api::kShowOpenApi, show_openapi>(),
    route<api::kShowVersion, show_version>(),
    route<api::kShowStatus, show_status>(),
    route<api::kShowReady, show_ready>(),
    route<api::kListEvents, show_events>(),
    route<api::kLeaveCluster, leave_cluster>(),
    route<api::kResetNode, reset_node>(),
    route<api::kDrainForShutdown, drain_for_shutdown>(),
    route<api::kListNodes, list_nodes>(),
    route<api::kShowDrain, show_drain>(),
    route<api::kDrainNode, drain_node>(),
    route<api::kCordonNode, cordon_node>(),
    route<api::kUncordonNode, uncordon_node>(),
    route<api::kLabelNode, label_node>(),
    route<api::kShowNode, show_node>(),
    route<api::kForgetNode, forget_node>(),
    route<api::kListLinks, list_links>(),
    route<api::kShowFailover, show_failover>(),
    route<api::kShowRebalancePlan, show_rebalance_plan>(),
    route<api::kMoveReplica, move_replica>(),
    route<api::kShowRebalanceSettings, show_rebalance_settings>(),
    route<api::kSetRebalanceSettings, set_rebalance_settings>(),
};

}  // namespace

NodesFeature::NodesFeature(asio::io_context& loop, Node& node)
    : Feature(kNodeRoutes), loop_(loop), node_(node) {}

void NodesFeature::begin(Member& member) {
    address_ = std::make_shared<AddressWatch>(loop_, node_);
    address_->begin();
    is_storing_defaults_ = node_.is_founding() && !is_rebalance_setting_chosen(member.cluster());
    if (!is_storing_defaults_) return;
    member.write(
        founding_rebalance_write(member.clock().wall()), [this](const store::WriteDone& done) {
            is_storing_defaults_ = false;
            if (done.outcome == store::WriteOutcome::Done) return node_.finish_founding();
            spdlog::warn("automatic rebalancing stays off until the next start: {}", done.why);
        });
}

const std::string& NodesFeature::address_warning() const {
    return address_->warning();
}

api::Warnings NodesFeature::warnings(const Member& member) const {
    api::Warnings out;
    if (!address_warning().empty()) out.push_back({"address", address_warning()});
    const auto& view = member.cluster().view();
    if (view.is_cut_off()) {
        out.push_back(
            {"cut-off", placement::describe_reach(view) + placement::effects_of_isolation()});
    }
    for (const auto& [node, facts] : view.facts) {
        if (!is_running_short(facts) || !view.is_present(node)) continue;
        const auto name = display_name(member.cluster(), node);
        const auto add = [&](const char* kind, const std::string& state) {
            out.push_back(
                {kind, fmt::format("node {0} is {1}; shoal node inspect {0}", name, state)});
        };
        if (!facts.disk_warning.empty()) add("disk-filling", facts.disk_warning);
        if (facts.short_of_memory) add("memory-short", "short of memory");
    }
    for (const auto& text : name_clashes(member.cluster())) {
        out.push_back({"node-name", text});
    }
    append(out, deletion_warnings(member.sight(), member.clock().wall()));
    append(out, memory_controller_warnings(view));
    append(out, network_warnings(member.sight()));
    append(out, maintenance_warnings(member.cluster()));
    return out;
}

}  // namespace shoal::host
