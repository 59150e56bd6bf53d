// The routes that change the member list: secure, revoke and recover, and the plan that an operator
// confirms first.
#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/core/request_audit.h"
#include "node/host/features/members/routes.h"
#include "node/host/router/answers.h"

#include <asio/steady_timer.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

// How long a response waits for the other members to confirm a new list.
constexpr std::chrono::seconds kConfirmationTimeout{2};
constexpr std::chrono::milliseconds kConfirmationPoll{20};

struct MemberPlan {
    std::set<NodeId> members{};
    std::set<NodeId> revoked{};
};

// A full ID takes precedence over names, because a compromised node can choose any name. A member
// that has never been seen has only its ID.
OperationResult<NodeId> node_to_revoke(const ClusterView& cluster, const std::string& name) {
    const trust::MemberList& list = cluster.trust().list();
    const auto id = parse_id<NodeTag>(name);
    const bool is_id = id && (list.is_member(*id) || cluster.membership().find(*id));
    const auto node = is_id ? Result<NodeId>{*id} : find_node(cluster, name);
    if (!node) return reject(node.error());
    if (*node == cluster.self()) {
        return reject(Errc::Conflict, "a node cannot revoke itself",
                      "run the command on another node");
    }
    if (!list.revoked().contains(*node)) return *node;
    return reject(Errc::Conflict, "node " + display_name(cluster, *node) + " is already revoked");
}

// The members of the first list that this node received have no time of their own, and never count.
OperationResult<void> add_recent_members(const Member& member, std::uint64_t since_ms,
                                         std::set<NodeId>& revoked) {
    const trust::MemberList& list = member.cluster().trust().list();
    if (!list.exists()) {
        return reject(Errc::Conflict, "without a member list, it is unknown when nodes joined",
                      "name the nodes to revoke");
    }
    const WallTime now = member.clock().wall();
    for (const NodeId& node : list.members()) {
        const WallTime seen = list.history_of(node)->first_seen;
        if (node == member.cluster().self() || seen == list.records().front().received) continue;
        if (seen >= now || static_cast<std::uint64_t>(now.ms - seen.ms) <= since_ms) {
            revoked.insert(node);
        }
    }
    if (!revoked.empty()) return {};
    return reject(Errc::NotFound, "this node has seen no node join in that time");
}

// Only the nodes in the roster stay, because only those can be shown to the operator by name.
OperationResult<MemberPlan> plan_members(const Member& member,
                                         const std::vector<std::string>& names,
                                         std::uint64_t joined_since_ms) {
    if (const auto listed = require_listed(member); !listed) return reject(listed.error());
    const ClusterView& cluster = member.cluster();
    const trust::MemberList& list = cluster.trust().list();
    if (member.peers().joining()) {
        return reject(Errc::Conflict, "this node is still joining, and knows no other member",
                      "run the command on a member");
    }
    MemberPlan plan;
    for (const auto& name : names) {
        const auto node = node_to_revoke(cluster, name);
        if (!node) return reject(node.error());
        plan.revoked.insert(*node);
    }
    if (joined_since_ms != 0) {
        const auto added = add_recent_members(member, joined_since_ms, plan.revoked);
        if (!added) return reject(added.error());
    }
    for (const NodeId& node : all_nodes(cluster)) {
        const bool is_gone = standing_of(cluster, node) == Standing::Left ||
                             list.exclusion_of(node) != Exclusion::None;
        if (!is_gone && !plan.revoked.contains(node)) plan.members.insert(node);
    }
    return plan;
}

std::vector<api::ListedNode> describe_listed_nodes(const ClusterView& cluster,
                                                   const std::set<NodeId>& nodes) {
    std::vector<api::ListedNode> out;
    for (const NodeId& node : nodes) {
        const auto* history = cluster.trust().list().history_of(node);
        out.push_back({.name = display_name(cluster, node),
                       .id = to_hex(node),
                       .standing = std::string{to_string(standing_of(cluster, node))},
                       .first_seen = history == nullptr ? "" : show_time(history->first_seen)});
    }
    std::ranges::sort(out, {}, &api::ListedNode::name);
    return out;
}

// What the revoked nodes hold, and which credentials they could read.
struct Exposure {
    std::set<std::string> volumes{};
    std::set<std::string> secrets{};
    std::set<std::string> logins{};
    std::set<std::string> webhooks{};
};

void add_exposure(const ClusterView& cluster, const NodeId& node, Exposure& out) {
    const placement::View& view = cluster.view();
    for (const auto& volume : view.volumes) {
        if (view.holder(volume.first) == node) out.volumes.insert(to_string(volume.first));
    }
    for (const auto& [name, scope] : view.secrets.all()) {
        if (scope.allows_node(node)) out.secrets.insert(name);
    }
    for (const auto& webhook : view.webhooks) {
        out.webhooks.insert(webhook.first);
    }
    const auto* log = cluster.store().log(node);
    if (log == nullptr) return;
    for (const auto& [key, fact] : log->records()) {
        if (!key.starts_with(agent::kLoginPrefix) || fact.record.tombstone) continue;
        out.logins.insert(key.substr(agent::kLoginPrefix.size()));
    }
}

api::MemberPlan describe_member_plan(const ClusterView& cluster, const MemberPlan& plan) {
    Exposure exposure;
    for (const NodeId& node : plan.revoked) {
        add_exposure(cluster, node, exposure);
    }
    std::vector<std::string> left_out;
    for (const NodeId& node : cluster.trust().list().members()) {
        if (plan.members.contains(node) || plan.revoked.contains(node)) continue;
        left_out.push_back(display_name(cluster, node));
    }
    return {.members = describe_listed_nodes(cluster, plan.members),
            .revoked = describe_listed_nodes(cluster, plan.revoked),
            .left_out = left_out,
            .volumes = {exposure.volumes.begin(), exposure.volumes.end()},
            .secrets = {exposure.secrets.begin(), exposure.secrets.end()},
            .logins = {exposure.logins.begin(), exposure.logins.end()},
            .webhooks = {exposure.webhooks.begin(), exposure.webhooks.end()}};
}

// Responds once all present members have shown this node's list, or at the deadline.
void await_confirmations(asio::io_context& loop, Node& node, Instant deadline,
                         api::SignedMemberPlan out, const Reply<api::SignedMemberPlan>& reply) {
    if (node.member() == nullptr) {
        return reply.respond(error(Errc::Unavailable, "this node is no longer in a cluster"));
    }
    const ClusterView& cluster = node.member()->cluster();
    std::vector<std::string> unconfirmed;
    bool is_waiting = false;
    for (const NodeId& other : cluster.trust().list().members()) {
        if (other == cluster.self() || cluster.trust().exchange().agrees(other)) continue;
        unconfirmed.push_back(display_name(cluster, other));
        is_waiting = is_waiting || present(standing_of(cluster, other));
    }
    if (!is_waiting || node.clock().now() >= deadline) {
        out.unconfirmed = unconfirmed;
        return reply(std::move(out));
    }
    const auto timer = std::make_shared<asio::steady_timer>(loop, kConfirmationPoll);
    timer->async_wait([&loop, &node, timer, deadline, body = std::move(out),
                       reply](const std::error_code& /*error*/) {
        await_confirmations(loop, node, deadline, body, reply);
    });
}

OperationResult<MemberPlan> confirmed_plan(const Member& member, const api::Revocation& request) {
    auto plan = plan_members(member, request.nodes, 0);
    if (!plan || !request.members) return plan;
    std::set<NodeId> expected;
    for (const auto& id : *request.members) {
        expected.insert(parse_id<NodeTag>(id).value_or(NodeId{}));
    }
    if (expected == plan->members) return plan;
    return reject(Errc::Conflict, "the nodes of the cluster have changed since they were confirmed",
                  "run the command again; nothing was changed");
}

// A request that revokes no node secures the cluster.
template <class Declared>
void sign_member_plan(const TypedCall<Declared>& call, const api::Revocation& request) {
    const bool revokes = !request.nodes.empty();
    const auto plan = confirmed_plan(call.member(), request);
    if (!plan) return call.respond(error(plan.error()));
    const ClusterView& cluster = call.member().cluster();
    const bool changes = revokes || !cluster.trust().list().exists();
    const api::SignedMemberPlan out{describe_member_plan(cluster, *plan), changes};
    for (const NodeId& node : plan->revoked) {
        if (!call.caller.audit) break;
        call.caller.audit->note("POST", "/v1/cluster/revoke/" + display_name(cluster, node));
    }
    const auto done = [&loop = call.loop, &node = call.node, out,
                       reply = call.reply](const Result<void>& signed_epoch) {
        if (!signed_epoch) return reply.respond(error(signed_epoch.error()));
        await_confirmations(loop, node, node.clock().now() + kConfirmationTimeout, out, reply);
    };
    if (!changes) return done(Result<void>{});
    const ClusterId id = call.node.cluster().value();
    const std::vector<NodeId> members(plan->members.begin(), plan->members.end());
    const std::vector<NodeId> revoked(plan->revoked.begin(), plan->revoked.end());
    MemberTrust& link = call.member().peers().trust();
    if (!revokes) return link.request(trust::Secure{.cluster = id, .members = members}, done);
    link.request(trust::Revoke{.cluster = id, .members = members, .revoked = revoked}, done);
}

}  // namespace

void show_member_plan(const CallOf<api::kShowMemberPlan>& call) {
    if (auto refused = refuse_outsider(call, api::kShowMemberPlan, Audience::Owner)) {
        return call.respond(std::move(*refused));
    }
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    std::vector<std::string> names;
    if (query->revoke) {
        for (const auto name : split(*query->revoke, ',')) {
            names.emplace_back(name);
        }
    }
    const auto plan = plan_members(call.member(), names, query->joined_since_ms.value_or(0));
    if (!plan) return call.respond(error(plan.error()));
    call.reply(describe_member_plan(call.member().cluster(), *plan));
}

void secure_cluster(const CallOf<api::kSecureCluster>& call) {
    if (auto refused = refuse_outsider(call, api::kSecureCluster, Audience::Owner)) {
        return call.respond(std::move(*refused));
    }
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    sign_member_plan(call, {.members = body->members});
}

void revoke_nodes(const CallOf<api::kRevokeNodes>& call) {
    if (auto refused = refuse_outsider(call, api::kRevokeNodes, Audience::Owner)) {
        return call.respond(std::move(*refused));
    }
    const auto body = call.read_body();
    if (!body) return call.respond(error(body.error()));
    if (body->nodes.empty()) {
        return call.respond(error(Errc::Malformed, "nodes: expected at least one name or ID"));
    }
    sign_member_plan(call, *body);
}

void recover_cluster(const CallOf<api::kRecoverCluster>& call) {
    if (auto refused = refuse_outsider(call, api::kRecoverCluster, Audience::Owner)) {
        return call.respond(std::move(*refused));
    }
    MemberTrust& link = call.member().peers().trust();
    const ClusterView& cluster = call.member().cluster();
    if (link.has_lost_list()) {
        // Only a recovery ends the old tokens, and it needs a list to replace.
        link.request(trust::Secure{.cluster = ClusterId{random_u64(), random_u64()}},
                     [](const Result<void>& /*replaced_at_once*/) {});
    } else if (!cluster.trust().list().exists()) {
        return call.respond(
            error(Errc::Conflict, "the cluster has no member list", "shoal cluster secure"));
    }
    const api::RecoveredCluster out{.members = {display_name(cluster, cluster.self())}};
    link.request(trust::Recover{.line = ClusterId{random_u64(), random_u64()}},
                 [reply = call.reply, out](const Result<void>& done) {
                     if (!done) return reply.respond(error(done.error()));
                     reply(out);
                 });
}

}  // namespace shoal::host
