#include "node/host/features/nodes/cluster_routes.h"

#include "node/host/core/leave_deadline.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/nodes/feature.h"
#include "node/host/features/nodes/link_views.h"
#include "node/host/features/nodes/node_views.h"
#include "node/host/features/nodes/status_views.h"
#include "node/host/router/answers.h"
#include "node/host/router/feature.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/openapi.h"
#include "node/host/router/requests.h"

#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host {

using nlohmann::json;

void show_openapi(const Call& call) {
    call.respond(answer(view_openapi(call.features.table())));
}

void show_version(const Call& call) {
    call.respond(answer(view_version()));
}

void show_status(const Call& call) {
    call.respond(typed_answer(view_status(call.node, call.features)));
}

void show_events(const Call& call) {
    const auto since = number_of(call.request, "since");
    const auto wait = milliseconds_of(call.request, "wait_ms");
    if (!since || !wait || *wait > 30'000) {
        return call.respond(
            error(Errc::Malformed, "since: a number; wait_ms: at most 30000, or 30s"));
    }
    auto& log = call.node.events();
    auto known = view_events(log, *since);
    if (*wait == 0 || !known["events"].empty()) return call.respond(answer(known));
    // Answers with the first event, or when the wait is over.
    auto timer = std::make_shared<asio::steady_timer>(call.loop, std::chrono::milliseconds{*wait});
    const auto follower = log.follow([timer](const Event&) { timer->cancel(); });
    timer->async_wait(
        [&log, timer, follower, respond = call.respond, since = *since](const std::error_code&) {
            log.unfollow(follower);
            respond(answer(view_events(log, since)));
        });
}

// ---- which cluster the node is in

void leave_cluster(const Call& call) {
    const bool has_list =
        call.node.member() != nullptr && call.member().cluster().trust().list().exists();
    if ((has_list || call.node.options().deny_relayed_leave) &&
        !allow(call.caller, "POST", {.path = call.request.path, .audience = Audience::Clients})) {
        return call.respond(http::json_error(
            403, "forbidden",
            has_list ? "the cluster has a member list, so no node can make another one leave"
                     : "this node has --deny-relayed-leave, so no other node can make it leave",
            "run 'shoal leave' on that node"));
    }
    const auto now = call.body.value("now", json(false));
    const auto deadline = milliseconds_in(call.body.value("deadline_ms", json(0U)));
    if (!now.is_boolean() || !deadline || *deadline > 86'400'000) {
        return call.respond(error(
            Errc::Malformed, "expected {\"now\": true or false, \"deadline_ms\": up to a day}"));
    }
    const Duration limit = std::chrono::milliseconds{*deadline};
    const auto left = call.node.leave(now.get<bool>(),
                                      call.body.contains("deadline_ms") ? limit : kNoLeaveDeadline);
    call.respond(left ? answer({{"state", "leaving"}}, 202) : error(left.error()));
}

void reset_node(const Call& call) {
    const auto gone = call.node.reset();
    call.respond(gone ? answer({{"deleted", *gone}}) : error(gone.error()));
}

// ---- the nodes of the cluster

void list_nodes(const Call& call) {
    call.respond(typed_answer(view_nodes(call.member().sight(), call.clock().wall())));
}

void show_node(const Call& call) {
    const auto node = find_node(call.member().cluster(), call.name);
    call.respond(node ? typed_answer(view_node(call.member().sight(), *node))
                      : error(node.error()));
}

void list_links(const Call& call) {
    auto out = view_links(call.member().sight());
    out.address_warning = call.features.get<NodesFeature>().address_warning();
    for (auto& link : out.links) {
        const auto node = parse_id<NodeTag>(link.id);
        link.calls_from = call.member().peers().calls_from(node.value_or(NodeId{}));
    }
    call.respond(typed_answer(std::move(out)));
}

}  // namespace shoal::host
