#include "node/host/features/nodes/cluster_routes.h"

#include "node/base/version.h"
#include "node/host/core/leave_deadline.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/nodes/feature.h"
#include "node/host/features/nodes/link_views.h"
#include "node/host/features/nodes/node_views.h"
#include "node/host/features/nodes/status_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/feature.h"
#include "node/host/router/openapi.h"
#include "placement/model/copy_records.h"
#include "placement/rules/defaults/only_copies.h"

#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

void show_openapi(const CallOf<api::kShowOpenApi>& call) {
    call.respond(answer(view_openapi(call.features.table())));
}

void show_version(const CallOf<api::kShowVersion>& call) {
    call.reply({.version = build_version(), .proto_min = kProto.min, .proto_max = kProto.max});
}

void show_status(const CallOf<api::kShowStatus>& call) {
    call.reply(view_status(call.node, call.features));
}

void show_events(const CallOf<api::kListEvents>& call) {
    const auto query = call.read_query();
    if (!query) {
        return call.respond(
            error(Errc::Malformed, "since: a number; wait_ms: at most 30000, or 30s"));
    }
    auto& log = call.node.events();
    const auto since = query->since.value_or(0);
    auto known = view_events(log, since);
    if (query->wait_ms == 0 || !known.events.empty()) return call.reply(std::move(known));
    // Answers with the first event, or when the wait is over.
    auto timer =
        std::make_shared<asio::steady_timer>(call.loop, std::chrono::milliseconds{query->wait_ms});
    const auto follower = log.follow([timer](const Event&) { timer->cancel(); });
    timer->async_wait([&log, timer, follower, reply = call.reply, since](const std::error_code&) {
        log.unfollow(follower);
        reply(view_events(log, since));
    });
}

// ---- which cluster the node is in

void leave_cluster(const CallOf<api::kLeaveCluster>& call) {
    const bool has_list =
        call.node.member() != nullptr && call.member().cluster().trust().list().exists();
    if ((has_list || call.node.options().deny_relayed_leave) &&
        !allow(call.caller, api::kLeaveCluster, {}, {.audience = Audience::Clients})) {
        return call.respond(http::json_error(
            403, "forbidden",
            has_list ? "the cluster has a member list, so no node can make another one leave"
                     : "this node has --deny-relayed-leave, so no other node can make it leave",
            "run 'shoal leave' on that node"));
    }
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    if (!body) {
        return call.respond(error(
            Errc::Malformed, "expected {\"now\": true or false, \"deadline_ms\": up to a day}"));
    }
    if (call.node.member() != nullptr && !body->abandon_volumes) {
        const auto& view = call.member().cluster().view();
        // The last member ends its cluster, and has nowhere to move anything.
        const auto stranded = placement::stranded_by_leaving(view, !body->now);
        if (!stranded.empty() && view.members() > 1 && !view.excluded) {
            return call.respond(
                error(Errc::Conflict,
                      "the cluster would lose data that is on this node: " +
                          placement::show_volumes(stranded),
                      "move it first: shoal node drain " + view.name_of(view.self) +
                          " --volumes; to leave with it: shoal leave --abandon-volumes"));
        }
    }
    Duration limit = kNoLeaveDeadline;
    if (body->deadline_ms) limit = std::chrono::milliseconds{*body->deadline_ms};
    const auto left = call.node.leave(body->now, limit, body->abandon_volumes);
    if (!left) return call.respond(error(left.error()));
    call.reply({.state = "leaving"}, 202);
}

void reset_node(const CallOf<api::kResetNode>& call) {
    const auto gone = call.node.reset();
    if (!gone) return call.respond(error(gone.error()));
    call.reply({.deleted = *gone});
}

// ---- the nodes of the cluster

void list_nodes(const CallOf<api::kListNodes>& call) {
    call.reply(view_nodes(call.member().sight(), call.clock().wall()));
}

void show_node(const CallOf<api::kShowNode>& call) {
    const auto node = find_node(call.member().cluster(), call.name);
    if (!node) return call.respond(error(node.error()));
    call.reply(view_node(call.member().sight(), *node));
}

void list_links(const CallOf<api::kListLinks>& call) {
    auto out = view_links(call.member().sight());
    out.address_warning = call.features.get<NodesFeature>().address_warning();
    for (auto& link : out.links) {
        const auto node = parse_id<NodeTag>(link.id);
        link.calls_from = call.member().peers().calls_from(node.value_or(NodeId{}));
    }
    call.reply(std::move(out));
}

}  // namespace shoal::host
