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
using nlohmann::json;

// Between nodes: this one alone is meant, and who asks has tried the login.
constexpr const char* kOnlyHere = "copy";

std::string path_of(const std::string& host) {
    return "/v1/logins/" + host;
}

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

json names_of(const ClusterView& cluster, const std::vector<NodeId>& nodes) {
    json out = json::array();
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
             const Respond& respond) {
    const auto& cluster = member.cluster();
    const auto other = second_node(cluster, host);
    if (!other)
        return respond(answer({{"host", host}, {"nodes", names_of(cluster, {cluster.self()})}}));
    auto body = to_json(login.login);
    body["insecure"] = login.insecure;
    Request request{.method = "PUT", .path = path_of(host), .body = body.dump()};
    request.headers["content-type"] = "application/json";
    request.query[kOnlyHere] = "1";
    member.peers().ask(
        *other, request, [&member, host, other, respond](const Result<Response>& kept) {
            std::vector<NodeId> nodes{member.cluster().self()};
            if (kept && kept->status == 200) nodes.push_back(*other);
            respond(answer({{"host", host}, {"nodes", names_of(member.cluster(), nodes)}}));
        });
}

// Everywhere it is kept. `left`: those that are away, and have it still.
class LoggingOut : public std::enable_shared_from_this<LoggingOut> {
public:
    LoggingOut(Member& member, std::string host, Respond respond)
        : member_(member), host_(std::move(host)), respond_(std::move(respond)) {}

    void run(const std::set<NodeId>& keepers) {
        Request request{.method = "DELETE", .path = path_of(host_)};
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
        if (!here) return respond_(error(here.error()));
        if (keepers.contains(member_.cluster().self())) gone_.push_back(member_.cluster().self());
        one_ended();
    }

private:
    void one_ended() {
        if (--open_ > 0) return;
        respond_(answer({{"host", host_},
                         {"nodes", names_of(member_.cluster(), gone_)},
                         {"left", names_of(member_.cluster(), left_)}}));
    }

    Member& member_;
    std::string host_;
    Respond respond_;
    std::size_t open_ = 0;
    std::vector<NodeId> gone_{};
    std::vector<NodeId> left_{};
};

}  // namespace

void log_in(const Call& call) {
    const auto host = registry_in(call.name);
    if (!host) return call.respond(error(host.error()));
    const auto given = parse_login(call.body);
    if (!given) return call.respond(error(given.error()));
    const auto insecure = call.body.value("insecure", json(false));
    if (!insecure.is_boolean()) {
        return call.respond(error(Errc::Malformed, "insecure: true or false"));
    }
    const images::KeptLogin login{*given, insecure.get<bool>()};
    Member& member = call.member();
    if (call.request.query.contains(kOnlyHere)) {
        const auto kept = keep_here(member, *host, login);
        return call.respond(kept ? answer({{"host", *host}}) : error(kept.error()));
    }
    member.images().supply().puller().log_in(
        *host, login,
        [&member, host = *host, login, respond = call.respond](const Result<void>& taken) {
            if (!taken) return respond(error(taken.error()));
            tell(member, host, true);
            hand_on(member, host, login, respond);
        });
}

void log_out(const Call& call) {
    const auto host = registry_in(call.name);
    if (!host) return call.respond(error(host.error()));
    Member& member = call.member();
    if (call.request.query.contains(kOnlyHere)) {
        const auto gone = forget_here(member, *host);
        return call.respond(gone ? answer({{"host", *host}}) : error(gone.error()));
    }
    const auto keepers = images::logged_in(member.cluster(), *host);
    if (keepers.empty()) {
        return call.respond(not_found("no node keeps a login at " + *host, "shoal login " + *host));
    }
    std::make_shared<LoggingOut>(member, *host, call.respond)->run(keepers);
}

}  // namespace shoal::host
