#include "node/host/features/nodes/maintenance_views.h"

#include "node/agent/node_settings.h"
#include "node/api/endpoints/status.h"
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"
#include "node/platform/sys/clock.h"
#include "placement/rules/address_status.h"
#include "placement/rules/cordon.h"
#include "placement/rules/drain_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace shoal::host {
namespace {

using placement::Departure;
using placement::NodeMode;

// The drain before a shutdown or a leave. The last facts of an absent node are of its last boot.
std::string departure_name(const placement::View& view, const NodeId& node) {
    const auto facts = view.facts.find(node);
    if (facts == view.facts.end() || !view.is_present(node)) return "none";
    const Departure departure = facts->second.availability.departure;
    if (departure == Departure::None) return "none";
    return departure == Departure::Finished ? "finished" : "draining";
}

bool has_applied(const placement::View& view, const NodeId& node,
                 const placement::NodeSettings& settings) {
    const auto found = view.facts.find(node);
    if (found == view.facts.end()) return settings == placement::NodeSettings{};
    const placement::NodeFacts& facts = found->second;
    return facts.availability.mode == settings.mode.value &&
           facts.availability.moves_all_volumes == settings.mode.moves_all_volumes &&
           facts.labels == placement::with_overrides(facts.labels, settings.labels);
}

// Follows "this node"; empty if the node is ready.
std::string why_not_ready(const Node& node) {
    if (node.member() == nullptr) return "is in no cluster";
    if (node.leaving()) return "is leaving the cluster";
    const auto& cluster = node.member()->cluster();
    if (cluster.trust().is_excluded()) return "is no longer a member of its cluster";
    const auto facts = cluster.view().facts.find(cluster.self());
    if (!cluster.settled() || facts == cluster.view().facts.end()) {
        return "has not received the cluster state yet";
    }
    const auto& availability = facts->second.availability;
    const bool serves = !availability.is_drained() && availability.departure == Departure::None;
    return serves ? std::string{} : placement::closed_reason(facts->second);
}

}  // namespace

api::Maintenance view_maintenance(const ClusterView& cluster, const NodeId& node) {
    const auto settings = agent::read_settings(cluster.store(), node);
    const auto& deadline = settings.mode.deadline;
    return {.mode = std::string{placement::to_string(settings.mode.value)},
            .drain_deadline = deadline ? show_time(*deadline) : "",
            .applied = has_applied(cluster.view(), node, settings),
            .shutdown = departure_name(cluster.view(), node),
            .drain_volumes = settings.mode.moves_all_volumes};
}

api::Drain view_drain(const ClusterView& cluster, const NodeId& node) {
    api::Drain out{view_maintenance(cluster, node)};
    for (const auto& replica : placement::drain_status(cluster.view(), node)) {
        out.replicas.push_back({{replica.slot.job, replica.slot.index, replica.epoch,
                                 std::string{placement::to_string(replica.state)}, replica.canary},
                                replica.detail,
                                {replica.awaited.begin(), replica.awaited.end()}});
    }
    out.name = display_name(cluster, node);
    out.standing = std::string{to_string(standing_of(cluster, node))};
    out.finished =
        api::is_drain_finished(out) && !placement::has_address_to_hand_over(cluster.view(), node);
    return out;
}

http::Response answer_ready(const Node& node) {
    const auto why = why_not_ready(node);
    if (!why.empty()) return error(Errc::Unavailable, "this node " + why);
    return answer(api::write_json(api::Readiness{.ready = true}));
}

api::Warnings maintenance_warnings(const ClusterView& cluster) {
    std::map<NodeMode, std::vector<std::string>> names;
    for (const NodeId& node : all_nodes(cluster)) {
        const NodeMode mode = agent::read_settings(cluster.store(), node).mode.value;
        if (mode == NodeMode::Open || standing_of(cluster, node) == Standing::Left) continue;
        names[mode].push_back(display_name(cluster, node));
    }
    api::Warnings out;
    for (auto& [mode, nodes] : names) {
        std::sort(nodes.begin(), nodes.end());
        const bool one = nodes.size() == 1;
        out.push_back(
            {"maintenance",
             fmt::format("{} {} {}; to allow new replicas again: shoal node uncordon {}",
                         join(nodes, ", "), one ? "is" : "are", placement::to_string(mode),
                         one ? nodes.front() : std::string{"NODE"})});
    }
    return out;
}

}  // namespace shoal::host
