#include "node/host/features/nodes/forget_route.h"

#include "node/agent/epitaph.h"
#include "node/agent/undertaker.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "placement/model/copy_records.h"
#include "placement/model/level.h"
#include "placement/rules/defaults/only_copies.h"
#include "placement/rules/volume_identity.h"

#include <memory>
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

// Takes the node off the member list, and ends the default join tokens, which it knows. A node of
// 0.5.0 would then refuse the access tokens that were created on it, so this waits for the upgrade.
void dismiss(Member& member, const NodeId& node, MemberTrust::Completion done) {
    const ClusterView& cluster = member.cluster();
    if (!cluster.trust().list().is_member(node)) return;
    for (const auto& issued : cluster.trust().tickets().all(member.sight().signer)) {
        if (!issued.ticket.is_default) continue;
        member.write({.key = trust::ticket_key(issued.token),
                      .submission = WriteOptions{}.submission,
                      .wall = member.clock().wall()},
                     [](const store::WriteDone& /*written*/) {});
    }
    const auto stays_older = [&](const auto& older) {
        return older.first != node &&
               placement::is_counted_on(cluster.view(), older.first, member.sight().now);
    };
    if (std::ranges::any_of(cluster.view().older, stays_older)) return;
    member.peers().trust().request(trust::Remove{.node = node}, std::move(done));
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
    // The database stores the list first, so the outcome is known when the grave is written.
    const auto dismissed = std::make_shared<Result<void>>();
    dismiss(call.member(), *node, [dismissed](const Result<void>& done) { *dismissed = done; });
    const auto finish = [dismissed, reply = call.reply.after_write({.name = shown})](
                            const OperationResult<WriteReceipt>& written) {
        if (!*dismissed) return reply(reject(dismissed->error()));
        reply(written);
    };
    const auto complete = completing(cluster, options->submission, "name '" + shown + "'", finish);
    call.member().write({.key = std::move(burial.key),
                         .body = std::move(burial.epitaph),
                         .submission = options->submission,
                         .wall = call.clock().wall(),
                         .acks = options->acks},
                        [complete, acks = options->acks](store::WriteDone written) {
                            // The forgotten node has counted as left out when the write began.
                            if (acks == 0 && written.missing.empty())
                                written.wanted = written.acked;
                            complete(written);
                        });
}

}  // namespace shoal::host
