#include "node/host/features/images/login_routes.h"

#include "node/agent/facts.h"
#include "node/api/image_name.h"
#include "node/base/rendezvous.h"
#include "node/host/core/member_images.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/images/login_json.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/images/records.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using http::Request;
using http::Response;

// Between nodes: this one alone is meant, and who asks has tried the login.
constexpr const char* kOnlyHere = "copy";

// The name of a registry as names of images have it. Some registries have several hosts.
Result<std::string> registry_in(const std::string& text) {
    const auto name = api::parse_image_name(text + "/a/b");
    const bool is_host = name && text.find('/') == std::string::npos;
    if (is_host && api::place_of(name->name).repository == "a/b") {
        return api::place_of(name->name).host;
    }
    return fail(Errc::Malformed,
                "'" + text + "' is not a registry; expected hub.example or host:5000");
}

std::vector<std::string> names_of(const ClusterView& cluster, const std::vector<NodeId>& nodes) {
    std::vector<std::string> out;
    out.reserve(nodes.size());
    for (const auto& node : nodes) {
        out.push_back(display_name(cluster, node));
    }
    return out;
}

void tell(Member& member, const std::string& host, bool kept) {
    agent::HostFacts news;
    const auto key = std::string{agent::kLoginPrefix} + host;
    news.facts.push_back({key, kept ? std::optional{Blob{to_bytes("1")}} : std::nullopt});
    member.publish(std::move(news));
}

Result<void> keep_here(Member& member, const std::string& host, const images::KeptLogin& login) {
    auto kept = member.images().supply().puller().logins().keep(host, login);
    if (kept) tell(member, host, true);
    return kept;
}

Result<void> forget_here(Member& member, const std::string& host) {
    auto gone = member.images().supply().puller().logins().forget(host);
    if (gone) tell(member, host, false);
    return gone;
}

std::optional<NodeId> second_node(const ClusterView& cluster, const std::string& host) {
    const auto& view = cluster.view();
    std::optional<NodeId> out;
    for (const auto& [node, facts] : view.facts) {
        if (node == cluster.self() || !facts.runtime || !view.is_present(node)) continue;
        if (!out || rendezvous_score(host, node) > rendezvous_score(host, *out)) out = node;
    }
    return out;
}

// To one node more. That it cannot is no failure: this one has it.
void hand_on(Member& member, const std::string& host, const images::KeptLogin& login,
             const Reply<api::StoredLogin>& reply) {
    const auto& cluster = member.cluster();
    const auto other = second_node(cluster, host);
    if (!other) return reply({.host = host, .nodes = names_of(cluster, {cluster.self()})});
    const auto body = api::write_json(api::NewLogin{
        {login.login.user, login.login.password, login.login.identity_token}, login.insecure});
    Request request{.method = "PUT", .path = api::kPutLogin.path_for(host), .body = body.dump()};
    request.headers["content-type"] = "application/json";
    request.query[kOnlyHere] = "1";
    member.peers().ask(*other, request,
                       [&member, host, other, reply](const Result<Response>& kept) {
                           std::vector<NodeId> nodes{member.cluster().self()};
                           if (kept && kept->status == 200) nodes.push_back(*other);
                           reply({.host = host, .nodes = names_of(member.cluster(), nodes)});
                       });
}

// Everywhere it is kept. `left`: those that are away, and have it still.
class LoggingOut : public std::enable_shared_from_this<LoggingOut> {
public:
    LoggingOut(Member& member, std::string host, Reply<api::RemovedLogin> reply)
        : member_(member), host_(std::move(host)), reply_(std::move(reply)) {}

    void run(const std::set<NodeId>& keepers) {
        Request request{.method = "DELETE", .path = api::kRemoveLogin.path_for(host_)};
        request.query[kOnlyHere] = "1";
        open_ = 1;
        for (const auto& node : keepers) {
            if (node == member_.cluster().self()) continue;
            ++open_;
            member_.peers().ask(node, request,
                                [self = shared_from_this(), node](const Result<Response>& gone) {
                                    const bool done = gone && gone->status == 200;
                                    (done ? self->gone_ : self->left_).push_back(node);
                                    self->one_ended();
                                });
        }
        const auto here = forget_here(member_, host_);
        if (!here) return reply_.respond(error(here.error()));
        if (keepers.contains(member_.cluster().self())) gone_.push_back(member_.cluster().self());
        one_ended();
    }

private:
    void one_ended() {
        if (--open_ > 0) return;
        reply_({.host = host_,
                .nodes = names_of(member_.cluster(), gone_),
                .left = names_of(member_.cluster(), left_)});
    }

    Member& member_;
    std::string host_;
    Reply<api::RemovedLogin> reply_;
    std::size_t open_ = 0;
    std::vector<NodeId> gone_{};
    std::vector<NodeId> left_{};
};

}  // namespace

void log_in(const CallOf<api::kPutLogin>& call) {
    const auto host = registry_in(call.name);
    if (!host) return call.respond(error(host.error()));
    const auto given = parse_login(call.body);
    if (!given) return call.respond(error(given.error()));
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    if (!body) return call.respond(error(body.error()));
    const images::KeptLogin login{*given, body->insecure};
    Member& member = call.member();
    if (call.request.query.contains(kOnlyHere)) {
        const auto kept = keep_here(member, *host, login);
        return kept ? call.reply({.host = *host}) : call.respond(error(kept.error()));
    }
    member.images().supply().puller().log_in(
        *host, login,
        [&member, host = *host, login, reply = call.reply](const Result<void>& taken) {
            if (!taken) return reply.respond(error(taken.error()));
            tell(member, host, true);
            hand_on(member, host, login, reply);
        });
}

void log_out(const CallOf<api::kRemoveLogin>& call) {
    const auto host = registry_in(call.name);
    if (!host) return call.respond(error(host.error()));
    Member& member = call.member();
    if (call.request.query.contains(kOnlyHere)) {
        const auto gone = forget_here(member, *host);
        return gone ? call.reply({.host = *host}) : call.respond(error(gone.error()));
    }
    const auto keepers = images::logged_in(member.cluster(), *host);
    if (keepers.empty()) {
        return call.respond(not_found("no node keeps a login at " + *host, "shoal login " + *host));
    }
    std::make_shared<LoggingOut>(member, *host, call.reply)->run(keepers);
}

}  // namespace shoal::host
