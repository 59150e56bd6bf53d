#include "node/host/features/members/feature.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/members/routes.h"
#include "node/host/router/answers.h"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace shoal::host {
namespace {

constexpr const char* kJoinAgainHint =
    "run 'shoal join --again ADDR' here, with a token from a member";

void create_cluster(const CallOf<api::kCreateCluster>& call) {
    const auto body = call.read_body({.ignores_unknown = true});
    if (!body) return call.respond(error(body.error()));
    found_with_member_list(call.node, body->secure,
                           [reply = call.reply](const OperationResult<api::CreatedCluster>& made) {
                               if (!made) return reply.respond(error(made.error()));
                               reply(*made);
                           });
}

Result<JoinRequest> join_request_in(const CallOf<api::kJoinCluster>& call) {
    auto body = call.read_body({.ignores_unknown = true});
    if (body && body->token && body->seeds && body->seeds->size() <= 64) {
        return JoinRequest{*body->seeds, std::move(*body->token), body->again, body->force};
    }
    return fail(Errc::Malformed,
                R"(expected {"seeds": ["HOST:PORT"], "token": TEXT}, up to 64 seeds, and )"
                R"(optionally "again": true or "force": true)");
}

void join_existing_cluster(const CallOf<api::kJoinCluster>& call) {
    auto request = join_request_in(call);
    if (!request) return call.respond(error(request.error()));
    if (request->again &&
        !allow(call.caller, api::kJoinCluster, {}, {.audience = Audience::Owner})) {
        return call.respond(error(Errc::Denied, "only root on this node can make it join again",
                                  "sudo shoal join --again ADDR"));
    }
    call.features.get<MembersFeature>().joiner().join(
        *request,
        [&node = call.node, reply = call.reply](const OperationResult<JoinResult>& joined) {
            if (!joined) return reply.respond(error(joined.error()));
            reply({.cluster = to_hex(joined->cluster),
                   .joined = joined->changed,
                   .state = std::string{node.state()},
                   .previous_id = joined->previous_id ? to_hex(*joined->previous_id) : ""},
                  joined->changed ? 202 : 200);
        });
    wipe(request->token);
}

std::string exclusion_warning(const Member& member) {
    const ClusterView& cluster = member.cluster();
    if (member.peers().trust().has_lost_list()) {
        return "this node has lost the member list, and accepts no other node";
    }
    const Exclusion own = cluster.trust().list().exclusion_of(cluster.self());
    if (own == Exclusion::None) return {};
    std::string out =
        own == Exclusion::Revoked ? "this node was revoked" : "this node is not on the member list";
    return out + "; it keeps its containers and data, and refuses writes";
}

// A join can fail after the admission. Such a node is a member, but no table shows it.
void warn_of_unseen_members(const Member& member, api::Warnings& out) {
    constexpr std::int64_t kJoinDurationMs = 5000;
    constexpr std::size_t kUnseenMembersMax = 8;
    const ClusterView& cluster = member.cluster();
    if (member.peers().joining() || cluster.trust().is_excluded()) return;
    const trust::MemberList& list = cluster.trust().list();
    const std::int64_t admitted_before = member.clock().wall().ms - kJoinDurationMs;
    const std::size_t limit = out.size() + kUnseenMembersMax;
    for (const NodeId& node : list.members()) {
        if (node == cluster.self() || cluster.membership().find(node)) continue;
        if (list.history_of(node)->first_seen.ms > admitted_before) continue;
        out.push_back({"unfinished-join", fmt::format("node {} was admitted, but has not completed "
                                                      "its join; repeat 'shoal join' on it, or "
                                                      "run 'shoal node revoke {}'",
                                                      to_short(node), to_hex(node))});
        if (out.size() == limit) return;
    }
}

constexpr std::array kMemberRoutes{
    route<api::kCreateCluster, create_cluster>(),
    route<api::kJoinCluster, join_existing_cluster>(),
    route<api::kShowJoinToken, show_join_token>(),
    route<api::kListJoinTokens, list_join_tokens>(),
    route<api::kAddJoinToken, add_join_token>(),
    route<api::kRemoveJoinToken, remove_join_token>(),
    route<api::kShowMemberPlan, show_member_plan>(),
    route<api::kSecureCluster, secure_cluster>(),
    route<api::kRevokeNodes, revoke_nodes>(),
    route<api::kRecoverCluster, recover_cluster>(),
};

}  // namespace

// An existing cluster is not secured here, because an operator has to confirm its members.
void found_with_member_list(Node& node, bool demands_list, const FoundingCallback& done) {
    const auto entered = node.init();
    if (!entered) return done(reject(entered.error()));
    const ClusterView& cluster = node.member()->cluster();
    MemberTrust& link = node.member()->peers().trust();
    api::CreatedCluster out{.cluster = to_hex(entered->cluster),
                            .created = entered->changed,
                            .address = to_string(node.advertised()),
                            .trust = "members"};
    const bool is_new = entered->changed || (node.is_founding() && cluster.view().members() == 1);
    if (cluster.trust().list().exists() || (!is_new && link.has_lost_list())) return done(out);
    if (is_new) {
        return link.request(trust::Secure{.cluster = entered->cluster},
                            [done, out](const Result<void>& secured) {
                                if (!secured) return done(reject(secured.error()));
                                done(out);
                            });
    }
    if (demands_list) {
        return done(reject(Errc::Conflict,
                           "this node is already in a cluster, which has no member list",
                           "shoal cluster secure"));
    }
    out.trust = "shared-key";
    done(out);
}

std::optional<http::Response> refuse_outsider(const Call& call, const api::Operation& operation,
                                              Audience audience) {
    if (!allow(call.caller, operation, call.name, {.audience = audience})) {
        const bool is_token = call.request.path.starts_with(api::kShowJoinToken.path);
        return error(Errc::Denied,
                     is_token ? "join tokens are shown to root only: they give every right"
                              : "the member list is available to root only",
                     is_token ? "sudo shoal token; or start the agent with --token-to-group"
                              : "run the command with sudo on a node");
    }
    if (call.node.member() != nullptr) return std::nullopt;
    return http::json_error(409, "not-member", "this node is in no cluster", "shoal init");
}

OperationResult<void> require_listed(const Member& member) {
    if (!member.peers().trust().is_excluded()) return {};
    return reject(Errc::Conflict, exclusion_warning(member), "run the command on a member");
}

MembersFeature::MembersFeature(asio::io_context& loop, Node& node)
    : Feature(kMemberRoutes), joiner_(loop, node) {}

api::Warnings MembersFeature::warnings(const Member& member) const {
    api::Warnings out;
    if (const auto text = exclusion_warning(member); !text.empty()) {
        out.push_back({"excluded", text + "; to make it a member, " + kJoinAgainHint});
        if (member.peers().trust().has_lost_list()) {
            out.back().text += "; if the cluster has no other node, run 'shoal cluster recover'";
        }
    }
    warn_of_unseen_members(member, out);
    append(out, join_token_warnings(member));
    std::vector<std::string> names;
    for (const NodeId& node : member.cluster().trust().exchange().disputes()) {
        names.push_back(display_name(member.cluster(), node));
    }
    if (names.empty()) return out;
    out.push_back(
        {"dispute",
         "DISPUTE: the member list of this node differs from that of " + shoal::join(names, ", ") +
             "; compare 'shoal node ls' on both sides, and run 'shoal join --again ADDR' on "
             "each node whose list is wrong"});
    return out;
}

}  // namespace shoal::host
