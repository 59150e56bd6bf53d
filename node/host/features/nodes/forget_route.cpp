#include "node/host/features/nodes/forget_route.h"

#include "node/agent/epitaph.h"
#include "node/agent/undertaker.h"
#include "node/host/core/node_names.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/model/copy_records.h"
#include "placement/rules/defaults/only_copies.h"
#include "placement/rules/volume_identity.h"

#include <utility>

namespace shoal::host {
namespace {

// A node that is alone under a new identity has nobody who could tell it of its earlier one.
Result<NodeId> find_node_to_forget(const ClusterView& cluster, const std::string& name) {
    auto member = find_node(cluster, name);
    if (member || member.error().code != Errc::NotFound) return member;
    for (const auto& [id, records] : cluster.view().volumes) {
        for (const auto& [node, record] : records) {
            if (!placement::is_earlier_identity(cluster.view(), node, id)) continue;
            const bool is_id = name.size() >= 4 && to_hex(node).starts_with(name);
            if (is_id || display_name(cluster, node) == name) return node;
        }
    }
    return member;
}

}  // namespace

void forget_node(const CallOf<api::kForgetNode>& call) {
    const auto& cluster = call.member().cluster();
    const auto node = find_node_to_forget(cluster, call.name);
    const auto options = write_options_of(call.request);
    if (!node || !options) {
        const auto& wrong = !node ? node.error() : options.error();
        return call.respond(error(wrong));
    }
    const auto known = cluster.membership().find(*node);
    const auto shown = display_name(cluster, *node);
    if (*node == cluster.self() || (known && present(known->standing))) {
        return call.respond(http::json_error(
            409, "conflict",
            *node == cluster.self() ? "a node cannot forget itself"
                                    : "node " + shown + " is not down, so it cannot be forgotten",
            "to take it out of the cluster: shoal leave, on that node"));
    }
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    const auto lost = placement::only_copies(cluster.view(), *node);
    if (!lost.empty() && !query->abandon_volumes) {
        return call.respond(error(
            Errc::Conflict,
            "node " + shown + " has the only copy of " + placement::show_volumes(lost),
            "bring the node back, or restore a backup; to give up that data: shoal node forget "
            "--abandon-volumes " +
                call.name));
    }
    const auto gone = known.value_or(membership::Member{.claim = {.about = *node}});
    auto burial = agent::burial_of(agent::grave_of(gone, cluster.store()), cluster.view());
    call.member().write({.key = std::move(burial.key),
                         .body = std::move(burial.epitaph),
                         .submission = options->submission,
                         .wall = call.clock().wall(),
                         .acks = options->acks},
                        completing(cluster, options->submission, "name '" + shown + "'",
                                   call.reply.after_write({.name = shown})));
}

}  // namespace shoal::host
