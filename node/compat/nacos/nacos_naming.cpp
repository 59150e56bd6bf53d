#include "node/compat/nacos/nacos_naming.h"

#include "node/base/ascii.h"
#include "node/catalog/revocations.h"
#include "node/compat/callers.h"
#include "node/compat/nacos/nacos_instance.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/features/services/kept.h"
#include "node/host/features/services/operations.h"
#include "node/host/router/answers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::host::nacos {
namespace {

using nlohmann::json;

constexpr int kBeatTaken = 10'200;
constexpr int kInstanceUnknown = 20'404;  // Java's client then registers again
constexpr const char* kDisabledByUpdate = "disabled by an update through Nacos";

http::Response ok_response() {
    return {.content_type = "text/plain", .body = "ok"};
}

// A light beat would lack the description from which another node can register the instance.
http::Response beat_response(const catalog::Registration& what, int code = kBeatTaken) {
    return answer(
        {{"code", code}, {"clientBeatInterval", beat_interval(what)}, {"lightBeatEnabled", false}});
}

OperationResult<std::string> store_instance(Leases& leases, const Caller& caller,
                                            const catalog::Registration& what) {
    auto id = services::add(leases, caller, what);
    if (!id) return id;
    // The catalog keeps the state of an instance that registers again, but Nacos replaces it.
    auto changed = services::report_health(leases, caller, *id, {what.health});
    if (changed) {
        changed = services::set_maintenance(leases, caller, *id, what.maintenance, what.reason);
    }
    if (!changed) return reject(changed.error());
    return id;
}

void hold_instance(const FaceCall& call, const catalog::Registration& what,
                   const http::Response& done) {
    const auto id = add_instance(call, what);
    if (!id) return call.respond(error(id.error()));
    answer_when_kept(call.node, *id, done, call.respond);
}

// Updates an instance of this node, which keeps its connection and its replica.
OperationResult<std::string> update_in_place(Leases& leases, const Caller& caller,
                                             const std::string& id,
                                             const http::Fields& parameters) {
    const auto* known = leases.find(id);
    const bool is_connected = known != nullptr && connected_health(*known);
    const auto sent =
        registration_in(parameters, is_connected ? Renewal::Connection : Renewal::Beats);
    if (!sent) return reject(sent.error());
    if (known == nullptr || sent->id != known->client_id()) {
        return reject(Errc::NotFound, "no such instance is registered through Nacos");
    }
    auto what = *known;
    std::tie(what.labels, what.weight, what.check, what.health, what.maintenance, what.nacos) =
        std::tie(sent->labels, sent->weight, sent->check, sent->health, sent->maintenance,
                 sent->nacos);
    what.reason = what.maintenance ? kDisabledByUpdate : "";
    return store_instance(leases, caller, what);
}

// Calls the endpoint for the instance at the node that holds it. The body may be null.
void relay(const FaceCall& call, const catalog::Lease& lease, const api::Operation& operation,
           const json& body, http::Forwarded done) {
    http::Request request{.method = operation.method, .path = operation.path_for(lease.what.id)};
    if (!body.is_null()) {
        request.headers["content-type"] = "application/json";
        request.body = body.dump();
    }
    auto allowed = allow(call.caller, operation, lease.what.id,
                         {.is_heartbeat = operation.options.is_heartbeat});
    if (allowed) allowed = services::check_owner(call.caller, lease.what);
    if (!allowed) return call.respond(error(allowed.error()));
    call.node.member()->peers().ask(lease.node, request, std::move(done));
}

// If the holder does not take the beat, this node continues its record, which has more than a beat.
void continue_here(const FaceCall& call, const catalog::Registration& what) {
    if (what.binding) return call.respond(beat_response(what, kInstanceUnknown));
    hold_instance(call, what, beat_response(what));
}

void beat_elsewhere(const FaceCall& call, const catalog::Lease& lease) {
    auto what = lease.what;
    what.health = catalog::Health::Passing;
    if (standing_of(call.cluster(), lease.node) != Standing::Alive) {
        return continue_here(call, what);
    }
    relay(call, lease, api::kReportHealth, api::write_json(api::HealthReport{"passing"}),
          [what, request = call.request, &node = call.node, &features = call.features,
           caller = call.caller, respond = call.respond](const Result<http::Response>& got) {
              if (got && got->status == 200) return respond(beat_response(what));
              // It has just been deregistered or moved, which this node learns before the next
              // beat.
              if (got && got->status == 404) return respond(beat_response(what, kInstanceUnknown));
              continue_here({request, node, features, caller, respond}, what);
          });
}

// Passes on the holder's response. `also_done` is a status that counts as a success.
http::Forwarded passing_on(const FaceCall& call, const catalog::Lease& lease, int also_done = 200) {
    return [node = display_name(call.cluster(), lease.node), also_done,
            respond = call.respond](const Result<http::Response>& got) {
        if (got && (got->status == 200 || got->status == also_done)) return respond(ok_response());
        if (got) return respond({.status = got->status, .body = got->body});
        respond(error(
            Errc::Unavailable,
            "node " + node + " holds the instance, and does not answer: " + got.error().detail));
    };
}

void deregister_elsewhere(const FaceCall& call, const catalog::Lease& lease) {
    if (standing_of(call.cluster(), lease.node) != Standing::Alive) {
        const auto revoked = services::revoke(call.leases(), call.caller, lease.what);
        if (!revoked) return call.respond(error(revoked.error()));
        const auto key = catalog::name_of({.node = lease.node, .id = lease.what.id});
        return answer_when_kept(call.node, key, ok_response(), call.respond);
    }
    relay(call, lease, api::kDeregisterService, nullptr, passing_on(call, lease, 404));
}

json hosts_in(const Listing& listing, const HostQuery& query) {
    json out = json::array();
    for (const auto& service : listing.services()) {
        if (plain_name(service) != query.name.name) continue;
        const auto found = hosts_of(service, query);
        out.insert(out.end(), found.begin(), found.end());
    }
    return out;
}

// Nacos confirms the removal of an unknown instance. That would be untrue of one that stays listed.
void deregister_unknown(const FaceCall& call, const catalog::Registration& what) {
    const Parameters from{call.request.query};
    const auto render = [name = service_in(from), cluster = from.text("clusterName", "DEFAULT"),
                         ip = what.address, port = what.port](const Listing& listing) {
        for (const auto& host : hosts_in(listing, {name, cluster})) {
            if (host.at("ip") != ip || host.at("port") != port) continue;
            return error(Errc::Conflict, "this instance is not registered through Nacos",
                         "remove it where it was registered, or stop its job");
        }
        return ok_response();
    };
    call.directory().answer("nacos.unknown " + what.id, render, call.respond);
}

std::set<std::string> names_in_group(const Services& services, const ServiceName& group) {
    std::set<std::string> out;
    for (const auto& service : services) {
        for (const auto* instance : listed_instances(service)) {
            if (is_in_group(service, *instance, group)) out.insert(plain_name(service));
        }
    }
    return out;
}

}  // namespace

std::set<NodeId> restarting_nodes(const Node& node) {
    constexpr std::chrono::seconds kRestartMax{30};
    std::set<NodeId> out;
    for (const auto& [id, peer] : node.member()->cluster().view().peers) {
        if (peer.standing != Standing::AgentDown) continue;
        if (node.clock().now() - peer.since < kRestartMax) out.insert(id);
    }
    return out;
}

bool is_in_clusters(const std::string& cluster, const std::string& clusters) {
    return clusters.empty() || std::ranges::count(split(clusters, ','), cluster) > 0;
}

json hosts_of(const catalog::Service& service, const HostQuery& query) {
    json out = json::array();
    for (const auto* instance : listed_instances(service)) {
        if (!is_in_group(service, *instance, query.name) || instance->registration->maintenance) {
            continue;
        }
        auto host = host_json(service, *instance, query.name);
        if (query.restarting.contains(instance->node) &&
            instance->state == to_string(catalog::Health::Passing)) {
            host["healthy"] = true;
        }
        if (query.healthy_only && !host["healthy"].get<bool>()) continue;
        if (is_in_clusters(host["clusterName"].get<std::string>(), query.clusters)) {
            out.push_back(std::move(host));
        }
    }
    return out;
}

std::optional<catalog::Lease> find_lease(const FaceCall& call, const catalog::Registration& what) {
    return find_registration(call, what.client_id(), [](const auto& /*any*/) { return true; });
}

OperationResult<std::string> add_instance(const FaceCall& call, catalog::Registration what) {
    const auto lease = find_lease(call, what);
    // A client that reconnects repeats its registration, which knows nothing of the update.
    if (lease && lease->what.reason == kDisabledByUpdate && connected_health(what)) {
        what.maintenance = true;
        what.reason = kDisabledByUpdate;
    }
    attribute_to_job(call, what);
    return store_instance(call.leases(), call.caller, what);
}

void remove_instance(const FaceCall& call, const catalog::Lease& lease) {
    if (lease.node != call.cluster().self()) return deregister_elsewhere(call, lease);
    const auto removed = services::remove(call.leases(), call.caller, lease.what.id);
    if (!removed) return call.respond(error(removed.error()));
    answer_when_kept(call.node, lease.what.id, ok_response(), call.respond);
}

void apply_relayed_update(const CallOf<api::kUpdateNacosInstance>& call) {
    const auto body = call.read_body({.ignores_unknown = true});
    if (!body) return call.respond(error(body.error()));
    const auto id = update_in_place(call.features.get<ServicesFeature>().leases(), call.caller,
                                    call.name, body->parameters);
    if (!id) return call.respond(error(id.error()));
    answer_when_kept(call.node, *id, answer(api::write_json(api::Identifier{*id})), call.respond);
}

void register_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    hold_instance(call, *what, ok_response());
}

void update_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    const auto lease = find_lease(call, *what);
    if (!lease) {
        return call.respond(error(Errc::NotFound, "no such instance is registered through Nacos"));
    }
    if (!connected_health(lease->what) && !lease->what.binding) {
        return hold_instance(call, *what, ok_response());
    }
    // The lease must stay at the node that has its connection or its replica.
    if (lease->node != call.cluster().self()) {
        auto parameters = call.request.query;
        parameters.erase("accessToken");
        parameters.erase("password");
        return relay(call, *lease, api::kUpdateNacosInstance,
                     api::write_json(api::NacosUpdate{parameters}), passing_on(call, *lease));
    }
    const auto id = update_in_place(call.leases(), call.caller, lease->what.id, call.request.query);
    if (!id) return call.respond(error(id.error()));
    answer_when_kept(call.node, *id, ok_response(), call.respond);
}

void deregister_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    const auto lease = find_lease(call, *what);
    if (!lease) return deregister_unknown(call, *what);
    remove_instance(call, *lease);
}

void take_beat(const FaceCall& call) {
    const auto what = registration_in_beat(call.request.query);
    if (!what) return call.respond(error(what.error()));
    const auto lease = find_lease(call, *what);
    if (!lease && !call.has("beat")) return call.respond(beat_response(*what, kInstanceUnknown));
    if (!lease) return hold_instance(call, *what, beat_response(*what));
    if (lease->node != call.cluster().self()) return beat_elsewhere(call, *lease);
    const auto heard = services::report_health(call.leases(), call.caller, lease->what.id,
                                               {catalog::Health::Passing});
    if (!heard) return call.respond(error(heard.error()));
    answer_when_kept(call.node, lease->what.id, beat_response(lease->what), call.respond);
}

void list_instances(const FaceCall& call) {
    Parameters from{call.request.query};
    const auto name = service_in(from);
    if (name.name.empty()) from.refuse("serviceName", "expected NAME or GROUP@@NAME");
    const auto clusters = from.text("clusters");
    const bool healthy_only = from.flag("healthyOnly", false);
    if (!from.error().empty()) return call.respond(error(Errc::Malformed, from.error()));
    const HostQuery query{name, clusters, healthy_only, restarting_nodes(call.node)};
    const auto render = [query](const Listing& listing) {
        // Clients file the list under its name and `clusters`, so both are returned as they came.
        return answer({{"name", query.name.grouped()},
                       {"clusters", query.clusters},
                       {"cacheMillis", kListAgainMs},
                       {"hosts", hosts_in(listing, query)}});
    };
    // The time is added as text, so that the rest of the response can be cached.
    const auto start = "{\"lastRefTime\":" + std::to_string(call.node.clock().wall().ms) + ",";
    auto key = json::array({name.space, name.group, name.name, clusters, healthy_only});
    for (const auto& node : query.restarting) {
        key.push_back(to_hex(node));
    }
    call.directory().answer(projects_reached_by(call), "nacos.instances " + key.dump(), render,
                            [start, respond = call.respond](http::Response response) {
                                if (response.status == 200) response.body.replace(0, 1, start);
                                respond(std::move(response));
                            });
}

void list_service_names(const FaceCall& call) {
    Parameters from{call.request.query};
    const auto group = service_in(from);
    const std::uint64_t page = from.number("pageNo", 1, INT32_MAX, 1);
    const std::uint64_t size = from.number("pageSize", 1, INT32_MAX, INT32_MAX);
    if (!from.error().empty()) return call.respond(error(Errc::Malformed, from.error()));
    const auto render = [group, page, size](const Listing& listing) {
        const auto names = names_in_group(listing.services(), group);
        json shown = json::array();
        std::uint64_t position = 0;
        for (const auto& name : names) {
            if (position / size + 1 == page) shown.push_back(name);
            ++position;
        }
        return answer({{"count", names.size()}, {"doms", std::move(shown)}});
    };
    const auto key = json::array({group.space, group.group, page, size});
    call.directory().answer("nacos.services " + key.dump(), render, call.respond);
}

}  // namespace shoal::host::nacos
