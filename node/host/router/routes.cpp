#include "node/host/router/routes.h"

#include "node/base/cause.h"
#include "node/host/core/access_tokens.h"
#include "node/host/core/member_images.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/core/request_audit.h"
#include "node/host/router/answers.h"
#include "node/host/router/as_of.h"
#include "node/host/router/dry_run.h"
#include "node/host/router/feature.h"
#include "node/host/router/requests.h"
#include "node/host/router/response_filter.h"
#include "node/host/router/token_watch.h"
#include "node/platform/http/client.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace shoal::host {
namespace {

using api::Who;
using http::Request;
using http::Response;
using nlohmann::json;

Audience audience_of(Who who) {
    if (who == Who::Socket) return Audience::Socket;
    if (who == Who::Peer) return Audience::Peers;
    return who == Who::NoNode ? Audience::Clients : Audience::Anybody;
}

// Passes every request to allow(), so that no route can omit it. The audience of a route counts
// only on the node that answers, except that no client may pose as a node by being relayed.
OperationResult<void> admit(const Node& node, const Caller& caller, const Request& request,
                            const FoundRoute& found, bool is_relayed) {
    if (!found.has_method) {
        return allow(caller, request.method, {.path = request.path, .is_unknown_route = true});
    }
    const api::Operation& operation = *found.route->operation;
    const auto audience = audience_of(operation.options.who);
    const auto project = request.query.find("project");
    return allow(
        caller, operation, found.name,
        {.audience = is_relayed && audience != Audience::Peers ? Audience::Anybody : audience,
         .is_heartbeat = operation.options.is_heartbeat,
         .project = project == request.query.end() ? std::string_view{}
                                                   : std::string_view{project->second},
         .cluster = node.member() == nullptr ? nullptr : &node.member()->cluster()});
}

bool is_for_members(const Route* route) {
    if (route == nullptr) return true;
    const Who who = route->operation->options.who;
    return who == Who::Member || who == Who::Holder || who == Who::Peer;
}

// Why this node cannot answer the request, by the declaration of its endpoint.
std::optional<Response> refuse(const Route& route, const Request& request, const Caller& caller,
                               Node& node) {
    if (route.operation->options.who == Who::Holder && node.member()->images().store() == nullptr) {
        return http::json_error(
            409, "no-runtime", "this node runs no containers and holds no images",
            "select a node that does with --node NAME; shoal node ls lists them");
    }
    for (const auto& parameter : route.query()) {
        if (!parameter.is_for_nodes || caller.is_node()) continue;
        if (const std::string name{parameter.name}; request.query.contains(name)) {
            return http::json_error(403, "forbidden",
                                    name + ": only for other nodes of the cluster");
        }
    }
    return std::nullopt;
}

// Makes the response name the parameters of the query that the route does not have.
Respond reporting_ignored(const Route& route, const Request& request, const Respond& respond) {
    if (request.query.empty()) return respond;
    const auto& known = route.query();
    std::vector<std::string> ignored;
    for (const auto& parameter : request.query) {
        const auto is_it = [&](const QueryParameter& one) { return one.name == parameter.first; };
        if (std::none_of(known.begin(), known.end(), is_it)) ignored.push_back(parameter.first);
    }
    return [ignored = std::move(ignored), respond](Response response) {
        respond(with_ignored(std::move(response), ignored));
    };
}

}  // namespace

Routes::Routes(asio::io_context& loop, Node& node, Features& features,
               std::shared_ptr<AuditLog> audit)
    : loop_(loop),
      node_(node),
      features_(features),
      audit_(std::move(audit)),
      tokens_(std::make_shared<TokenWatch>(node, unauthorized_response())) {}

void Routes::handle(const Request& request, const Respond& to_client) {
    auto authenticated = authenticate(node_, request);
    if (!authenticated) {
        auditing_refusals(audit_, {})(request, 401);
        return to_client(unauthorized_response());
    }
    Caller& caller = *authenticated;
    // A request is audited on the node that the client has asked.
    const bool is_relayed = std::holds_alternative<http::RelayPeer>(request.peer);
    Respond respond = is_relayed ? to_client : audited(audit_, caller, request, to_client);
    if (!is_relayed && request.token && !request.has_api_token) {
        respond = tokens_->watching(*request.token, request.method == "GET", std::move(respond));
    }
    if (const auto refused = refuse_dry_run(request)) return stamping(respond)(*refused);
    const auto node = request.query.find("node");
    if (node == request.query.end()) return answer_here(caller, request, stamping(respond));
    const auto found = features_.table().find(request.method, request.path);
    const auto admitted = admit(node_, caller, request, found, true);
    if (!admitted) return stamping(respond)(error(admitted.error()));
    Request without = request;
    without.query.erase("node");
    // A node of an older release hides less in its answer.
    relay(caller, std::move(without), node->second,
          found.has_method ? filtering(caller, *found.route, respond) : respond);
}

Respond Routes::stamping(const Respond& respond) const {
    return [weak = std::weak_ptr{alive_}, respond](Response response) {
        const auto node = weak.lock();
        respond(node ? stamped(**node, std::move(response)) : std::move(response));
    };
}

Ask Routes::asking() {
    return [this, weak = std::weak_ptr{alive_}](const Request& request, const Respond& respond) {
        if (!weak.expired()) handle(request, respond);
    };
}

Respond Routes::filtering(const Caller& caller, const Route& route, Respond respond) {
    const api::Operation& operation = *route.operation;
    if (caller.grant.is_admin() || std::string_view{operation.method} != "GET") return respond;
    if (rules_.empty()) rules_ = response_rules(features_.table());
    const auto found = rules_.find(operation.path);
    if (found == rules_.end()) return respond;
    return [weak = std::weak_ptr{alive_}, grant = caller.grant, rule = &found->second,
            next = std::move(respond)](Response response) {
        const auto node = weak.lock();
        const Member* member = node ? (*node)->member() : nullptr;
        next(member == nullptr
                 ? error(Errc::Unavailable, "this node is no longer in a cluster")
                 : filter_response(grant, member->cluster(), *rule, std::move(response)));
    };
}

// The answer of another node keeps that node's stamp.
void Routes::relay(const Caller& caller, Request request, const std::string& name,
                   const Respond& pass_on) {
    const auto respond = stamping(pass_on);
    Member* member = node_.member();
    if (member == nullptr) {
        respond(
            error(Errc::Unavailable, "this node is in no cluster, so it knows no '" + name + "'"));
        return;
    }
    const auto to = find_node(member->cluster(), name);
    if (!to) {
        respond(error(to.error()));
        return;
    }
    if (*to == member->cluster().self()) {
        answer_here(caller, request, respond);
        return;
    }
    if (caller.is_node()) {
        respond(http::json_error(403, "forbidden", "a relayed request is not relayed again"));
        return;
    }
    auto carried = relayed_caller(member->cluster(), caller, *to);
    if (!carried) return respond(error(carried.error()));
    request.caller = std::move(*carried);
    member->peers().open_relay(*to, [this, request = std::move(request), name, pass_on, respond,
                                     shown = display_name(member->cluster(), *to)](
                                        Result<std::shared_ptr<Pipe>> pipe) {
        if (!pipe) {
            respond(error(Errc::Unavailable, "node " + shown + " cannot be reached from here: " +
                                                 pipe.error().detail));
            return;
        }
        http::forward(
            loop_, std::move(*pipe), request, {}, [name, pass_on, respond](Result<Response> got) {
                if (got) return pass_on(std::move(*got));
                respond(error(got.error().code, "node " + name + ": " + got.error().detail, "",
                              Cause::RelayBroken));
            });
    });
}

void Routes::answer_here(const Caller& caller, const Request& request, const Respond& respond) {
    auto found = features_.table().find(request.method, request.path);
    const auto admitted = admit(node_, caller, request, found, false);
    if (!admitted) return respond(error(admitted.error()));
    if (node_.member() == nullptr && is_for_members(found.route)) {
        return respond(http::json_error(409, "not-member", "this node is in no cluster",
                                        "shoal init, or shoal join ADDR"));
    }
    if (found.route == nullptr) return respond(nothing_at(request.path));
    if (!found.has_method) return respond(bad_method(request));
    const Route& route = *found.route;
    if (const auto refused = refuse(route, request, caller, node_)) return respond(*refused);
    json body;
    if (route.takes_json) {
        auto read = body_of(request);
        if (!read) return respond(error(read.error()));
        body = std::move(*read);
    }
    route.handle({.request = request,
                  .name = std::move(found.name),
                  .body = std::move(body),
                  .caller = caller,
                  .node = node_,
                  .loop = loop_,
                  .features = features_,
                  .respond = filtering(caller, route, reporting_ignored(route, request, respond)),
                  .ask = asking()});
}

}  // namespace shoal::host
