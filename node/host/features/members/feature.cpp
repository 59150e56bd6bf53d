#include "node/host/features/members/feature.h"

#include "node/base/ascii.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/members/routes.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr const char* kJoinAgainHint =
    "run 'shoal join --again ADDR' here, with a token from a member";

void create_cluster(const Call& call) {
    std::string wrong;
    const bool wants_list = FieldReader{call.body, wrong}.flag("secure");
    if (!wrong.empty()) return call.respond(error(Errc::Malformed, wrong));
    const auto entered = call.node.init();
    if (!entered) return call.respond(error(entered.error()));
    MemberTrust& link = call.member().peers().trust();
    const bool has_list = link.has_lost_list() || call.member().cluster().trust().list().exists();
    auto created = answer({{"cluster", to_hex(entered->cluster)},
                           {"created", entered->changed},
                           {"address", to_string(call.node.advertised())},
                           {"trust", wants_list || has_list ? "members" : "shared-key"}});
    if (!wants_list || has_list) return call.respond(std::move(created));
    if (!entered->changed) {
        return call.respond(error(Errc::Conflict,
                                  "this node is already in a cluster, which has no member list",
                                  "shoal cluster secure"));
    }
    link.request(trust::Secure{.cluster = entered->cluster},
                 [respond = call.respond, created](const Result<void>& done) {
                     respond(done ? created : error(done.error()));
                 });
}

Result<JoinRequest> join_request_in(const json& body) {
    std::string wrong;
    FieldReader fields{body, wrong};
    JoinRequest out{fields.texts("seeds"), fields.text("token"), fields.flag("again"),
                    fields.flag("force")};
    const bool is_complete = !fields.value("seeds").is_null() && !fields.value("token").is_null();
    if (wrong.empty() && is_complete && out.seeds.size() <= 64) return out;
    return fail(Errc::Malformed,
                R"(expected {"seeds": ["HOST:PORT"], "token": TEXT}, up to 64 seeds, and )"
                R"(optionally "again": true or "force": true)");
}

void join_existing_cluster(const Call& call) {
    auto request = join_request_in(call.body);
    if (!request) return call.respond(error(request.error()));
    if (request->again && !allow(call.caller, "POST", {call.request.path, Audience::Owner})) {
        return call.respond(error(Errc::Denied, "only root on this node can make it join again",
                                  "sudo shoal join --again ADDR"));
    }
    call.features.get<MembersFeature>().joiner().join(
        *request,
        [&node = call.node, respond = call.respond](const OperationResult<JoinResult>& joined) {
            if (!joined) return respond(error(joined.error()));
            json out{{"cluster", to_hex(joined->cluster)},
                     {"joined", joined->changed},
                     {"state", node.state()},
                     {"previous_id", nullptr}};
            if (joined->previous_id) out["previous_id"] = to_hex(*joined->previous_id);
            respond(answer(out, joined->changed ? 202 : 200));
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

// clang-format off

constexpr auto kMemberShapes = std::to_array<Shape>({
    {"JoinToken", "id:text created:text expires:text|null expired:flag uses:number|null used:number made_on:text"},
    {"ListedNode", "name:text id:text standing:text first_seen:text|null"},
    {"MemberPlan", "members:[ListedNode] revoked:[ListedNode] left_out:[text] volumes:[text] secrets:[text] logins:[text] webhooks:[text]"},
});

constexpr auto kMemberRoutes = std::to_array<Route>({
    {"POST", "/v1/init", Who::NoNode, "", "secure?:flag", "cluster:text created:flag address:text trust:text", "creates a cluster", create_cluster},
    {"POST", "/v1/join", Who::NoNode, "", "seeds:[text] token:text again?:flag force?:flag", "cluster:text joined:flag state:text previous_id:text|null", "joins an existing cluster", join_existing_cluster},
    {"GET", "/v1/token", Who::Socket, "", "", "token:text address:text", "returns the join token", show_join_token},
    {"GET", "/v1/tokens", Who::Socket, "", "", "[JoinToken]", "lists the join tokens, without their secrets", list_join_tokens},
    {"POST", "/v1/tokens", Who::Socket, "", "lifetime_ms?:number|text uses?:number", "JoinToken token:text address:text", "creates a join token", add_join_token},
    {"DELETE", "/v1/tokens/{id}", Who::Socket, "", "", "Written id:text", "removes a join token", remove_join_token},
    {"GET", "/v1/cluster/plan", Who::Socket, "revoke:text joined_since_ms:number|text", "", "MemberPlan", "returns what securing the cluster or revoking nodes would do", show_member_plan},
    {"POST", "/v1/cluster/secure", Who::Socket, "", "members?:[text]", "MemberPlan changed:flag unconfirmed:[text]", "gives the cluster a member list", secure_cluster},
    {"POST", "/v1/cluster/revoke", Who::Socket, "", "nodes:[text] members?:[text]", "MemberPlan changed:flag unconfirmed:[text]", "revokes nodes, and ends all tokens", revoke_nodes},
    {"POST", "/v1/cluster/recover", Who::Socket, "", "{}", "members:[text]", "starts a new member list with this node alone", recover_cluster},
});

// clang-format on

}  // namespace

std::optional<http::Response> refuse_outsider(const Call& call, Audience audience) {
    if (!allow(call.caller, call.request.method, {call.request.path, audience})) {
        const bool is_token = call.request.path.starts_with("/v1/token");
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
    : Feature(kMemberRoutes, kMemberShapes), joiner_(loop, node) {}

api::Warnings MembersFeature::warnings(const Member& member) const {
    api::Warnings out;
    if (const auto text = exclusion_warning(member); !text.empty()) {
        out.push_back({"excluded", text + "; to make it a member, " + kJoinAgainHint});
        if (member.peers().trust().has_lost_list()) {
            out.back().text += "; if the cluster has no other node, run 'shoal cluster recover'";
        }
    }
    warn_of_unseen_members(member, out);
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
