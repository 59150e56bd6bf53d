#include "node/host/features/nodes/feature.h"

#include "node/host/core/network_views.h"
#include "node/host/core/node_names.h"
#include "node/host/features/nodes/address_watch.h"
#include "node/host/features/nodes/cluster_routes.h"
#include "node/host/features/nodes/failover_route.h"
#include "node/host/features/nodes/forget_route.h"
#include "node/host/features/nodes/maintenance_routes.h"
#include "node/host/features/nodes/maintenance_views.h"
#include "node/host/features/nodes/memory_warnings.h"
#include "node/host/features/nodes/waiting_deletions.h"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace shoal::host {
namespace {

// clang-format off

constexpr auto kNodeShapes = std::to_array<Shape>({
    {"Event", "sequence:number at:text kind:text subject:subject text:status Cause"},
    {"Move", "job:text index:number epoch:number from:text to:text"},
});

constexpr auto kNodeRoutes = std::to_array<Route>({
    {"GET", "/v1/openapi.json", Who::Everybody, "", "", "{}", "returns this API as an OpenAPI document", show_openapi},
    {"GET", "/v1/version", Who::Everybody, "", "", "version:text proto_min:number proto_max:number", "returns the version of the agent", show_version},
    {"GET", "/v1/status", Who::Everybody, "", "", "Status", "returns the status of the node and its view of the cluster", show_status},
    {"GET", "/v1/ready", Who::Everybody, "", "", "ready:flag", "tells a load balancer whether to send requests to this node", show_ready},
    {"GET", "/v1/events", Who::Everybody, "since:number wait_ms:number|text", "", "next:number events:[Event]", "lists the events that this node has seen", show_events},
    {"POST", "/v1/leave", Who::Everybody, "", "now?:flag deadline_ms?:number|text", "state:text", "moves or stops the node's replicas, leaves the cluster and exits the agent", leave_cluster},
    {"POST", "/v1/reset", Who::NoNode, "", "{}", "deleted:[text]", "deletes all data of the cluster from this node", reset_node},
    {"POST", "/v1/shutdown/drain", Who::NoNode, "", "drain_ms?:number|text", "id:text|null drain_ms:number", "drains this node until its agent restarts", drain_for_shutdown},
    {"GET", "/v1/nodes", Who::Member, "", "", "[Node]", "lists the nodes, this one first", list_nodes},
    {"GET", "/v1/nodes/{name}/drain", Who::Member, "", "", "Drain", "returns the progress of a drain", show_drain},
    {"POST", "/v1/nodes/{name}/drain", Who::Member, kOfWrite, "deadline_ms?:number|text", "Written name:text", "cordons a node and moves its replicas to other nodes", drain_node},
    {"POST", "/v1/nodes/{name}/cordon", Who::Member, kOfWrite, "{}", "Written name:text", "stops placing new replicas on a node", cordon_node},
    {"POST", "/v1/nodes/{name}/uncordon", Who::Member, kOfWrite, "{}", "Written name:text", "ends the cordon or the drain of a node", uncordon_node},
    {"POST", "/v1/nodes/{name}/labels", Who::Member, kOfWrite, "set?:{text} remove?:[text]", "Written name:text", "sets and removes labels of a node", label_node},
    {"GET", "/v1/nodes/{name}", Who::Member, "", "", "NodeDetails", "returns a node and its replicas", show_node},
    {"DELETE", "/v1/nodes/{name}", Who::Member, kOfWrite, "", "Written name:text", "forgets a node that will not come back", forget_node},
    {"GET", "/v1/links", Who::Member, "", "", "NodeLinks", "lists this node's connections to the other nodes", list_links},
    {"GET", "/v1/failover", Who::Member, "of:text", "", "Failover", "forecasts what the failure of each node would do", show_failover},
    {"GET", "/v1/rebalance", Who::Member, "jobs:text", "", "moves:[Move] truncated:flag skipped:[text]", "returns the moves that would load the nodes evenly", show_rebalance_plan},
    {"POST", "/v1/rebalance/moves", Who::Member, kOfWrite, "job:text index:number epoch:number to:text from?:text", "Written name:text", "moves one replica to another node", move_replica},
});

// clang-format on

}  // namespace

NodesFeature::NodesFeature(asio::io_context& loop, Node& node)
    : Feature(kNodeRoutes, kNodeShapes), loop_(loop), node_(node) {}

void NodesFeature::begin(Member& /*member*/) {
    address_ = std::make_shared<AddressWatch>(loop_, node_);
    address_->begin();
}

const std::string& NodesFeature::address_warning() const {
    return address_->warning();
}

api::Warnings NodesFeature::warnings(const Member& member) const {
    api::Warnings out;
    if (!address_warning().empty()) out.push_back({"address", address_warning()});
    const auto& view = member.cluster().view();
    for (const auto& [node, facts] : view.facts) {
        if (facts.disk_warning.empty() || !view.is_present(node)) continue;
        out.push_back({"disk-filling",
                       fmt::format("node {0} is {1}; shoal node inspect {0}",
                                   display_name(member.cluster(), node), facts.disk_warning)});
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
