#include "node/host/faces/nacos/nacos_naming.h"

#include "node/base/ascii.h"
#include "node/catalog/revocations.h"
#include "node/host/core/node_names.h"
#include "node/host/core/peers.h"
#include "node/host/faces/callers.h"
#include "node/host/faces/nacos/nacos_instance.h"
#include "node/host/features/services/kept.h"
#include "node/host/features/services/operations.h"
#include "node/host/router/answers.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host::nacos {
namespace {

using nlohmann::json;

constexpr int kBeatTaken = 10'200;
constexpr int kInstanceUnknown = 20'404;  // Java's client then registers again
constexpr int kListAgainMs = 3'000;

http::Response ok_response() {
    return {.content_type = "text/plain", .body = "ok"};
}

// A light beat would lack the description from which another node can register the instance.
http::Response beat_response(const catalog::Registration& what, int code = kBeatTaken) {
    return answer(
        {{"code", code}, {"clientBeatInterval", beat_interval(what)}, {"lightBeatEnabled", false}});
}

std::optional<catalog::Lease> find_lease(const FaceCall& call, const std::string& id) {
    if (const auto* own = call.leases().find(id)) {
        return catalog::Lease{call.cluster().self(), *own};
    }
    auto others = call.leases().elsewhere(id);
    if (others.empty()) return std::nullopt;
    return std::move(others.front());
}

// Registers the instance with this node, which takes it over from any other.
void hold_instance(const FaceCall& call, catalog::Registration what, const http::Response& done) {
    attribute_to_job(call, what);
    const auto id = services::add(call.leases(), call.caller, what);
    if (!id) return call.respond(error(id.error()));
    // The catalog keeps the state of an instance that registers again, but Nacos replaces it.
    auto changed = services::report_health(call.leases(), call.caller, *id, {what.health});
    if (changed) {
        changed = services::set_maintenance(call.leases(), call.caller, *id, what.maintenance,
                                            what.reason);
    }
    if (!changed) return call.respond(error(changed.error()));
    answer_when_kept(call.node, *id, done, call.respond);
}

// Sends a heartbeat (POST) or a deregistration to the node that holds the instance.
void relay(const FaceCall& call, const catalog::Lease& lease, const std::string& method,
           http::Forwarded done) {
    http::Request request{.method = method, .path = "/v1/services/" + lease.what.id};
    const bool is_beat = method == "POST";
    if (is_beat) {
        request.path += "/health";
        request.headers["content-type"] = "application/json";
        request.body = R"({"health": "passing"})";
    }
    auto allowed = allow(call.caller, method, {.path = request.path, .is_heartbeat = is_beat});
    if (allowed) allowed = services::check_owner(call.caller, lease.what);
    if (!allowed) return call.respond(error(allowed.error()));
    call.node.member()->peers().ask(lease.node, request, std::move(done));
}

// If the holder does not take the beat, this node continues its record, which has more than a beat.
void beat_elsewhere(const FaceCall& call, const catalog::Lease& lease) {
    auto what = lease.what;
    what.health = catalog::Health::Passing;
    if (standing_of(call.cluster(), lease.node) != Standing::Alive) {
        return hold_instance(call, what, beat_response(what));
    }
    relay(call, lease, "POST",
          [what, request = call.request, &node = call.node, &features = call.features,
           caller = call.caller, respond = call.respond](const Result<http::Response>& got) {
              if (got && got->status == 200) return respond(beat_response(what));
              // It has just been deregistered or moved, which this node learns before the next
              // beat.
              if (got && got->status == 404) return respond(beat_response(what, kInstanceUnknown));
              hold_instance({request, node, features, caller, respond}, what, beat_response(what));
          });
}

void deregister_elsewhere(const FaceCall& call, const catalog::Lease& lease) {
    if (standing_of(call.cluster(), lease.node) != Standing::Alive) {
        const auto revoked = services::revoke(call.leases(), call.caller, lease.what);
        if (!revoked) return call.respond(error(revoked.error()));
        const auto key = catalog::name_of({.node = lease.node, .id = lease.what.id});
        return answer_when_kept(call.node, key, ok_response(), call.respond);
    }
    relay(call, lease, "DELETE",
          [node = display_name(call.cluster(), lease.node),
           respond = call.respond](const Result<http::Response>& got) {
              if (got && (got->status == 200 || got->status == 404)) return respond(ok_response());
              if (got) return respond({.status = got->status, .body = got->body});
              respond(error(Errc::Unavailable,
                            "node " + node +
                                " holds the instance, and does not answer: " + got.error().detail));
          });
}

// Like Nacos, it leaves out disabled instances. No `clusters` means all.
json hosts_of(const catalog::Service& service, const ServiceName& name, const std::string& clusters,
              bool healthy_only) {
    const auto wanted = split(clusters, ',');
    json out = json::array();
    for (const auto* instance : listed_instances(service)) {
        if (!is_in_group(service, *instance, name) || instance->registration->maintenance) continue;
        if (healthy_only && !instance->answers) continue;
        auto host = host_json(service, *instance, name);
        const auto cluster = host["clusterName"].get<std::string>();
        if (clusters.empty() || std::ranges::find(wanted, cluster) != wanted.end()) {
            out.push_back(std::move(host));
        }
    }
    return out;
}

json hosts_in(const Listing& listing, const ServiceName& name, const std::string& clusters,
              bool healthy_only) {
    json out = json::array();
    for (const auto& service : listing.services()) {
        if (plain_name(service) != name.name) continue;
        const auto found = hosts_of(service, name, clusters, healthy_only);
        out.insert(out.end(), found.begin(), found.end());
    }
    return out;
}

// Nacos confirms the removal of an unknown instance. That would be untrue of one that stays listed.
void deregister_unknown(const FaceCall& call, const catalog::Registration& what) {
    const Parameters from{call.request.query};
    const auto render = [name = service_in(from), cluster = from.text("clusterName", "DEFAULT"),
                         ip = what.address, port = what.port](const Listing& listing) {
        for (const auto& host : hosts_in(listing, name, cluster, false)) {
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

void register_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    hold_instance(call, *what, ok_response());
}

void update_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    if (!find_lease(call, what->id)) {
        return call.respond(error(Errc::NotFound, "no such instance is registered through Nacos"));
    }
    hold_instance(call, *what, ok_response());
}

void deregister_instance(const FaceCall& call) {
    const auto what = registration_in(call.request.query);
    if (!what) return call.respond(error(what.error()));
    const auto lease = find_lease(call, what->id);
    if (!lease) return deregister_unknown(call, *what);
    if (lease->node != call.cluster().self()) return deregister_elsewhere(call, *lease);
    const auto removed = services::remove(call.leases(), call.caller, what->id);
    if (!removed) return call.respond(error(removed.error()));
    answer_when_kept(call.node, what->id, ok_response(), call.respond);
}

void take_beat(const FaceCall& call) {
    const auto what = registration_in_beat(call.request.query);
    if (!what) return call.respond(error(what.error()));
    const auto lease = find_lease(call, what->id);
    if (!lease && !call.has("beat")) return call.respond(beat_response(*what, kInstanceUnknown));
    if (!lease) return hold_instance(call, *what, beat_response(*what));
    if (lease->node != call.cluster().self()) return beat_elsewhere(call, *lease);
    const auto heard =
        services::report_health(call.leases(), call.caller, what->id, {catalog::Health::Passing});
    if (!heard) return call.respond(error(heard.error()));
    answer_when_kept(call.node, what->id, beat_response(lease->what), call.respond);
}

void list_instances(const FaceCall& call) {
    Parameters from{call.request.query};
    const auto name = service_in(from);
    if (name.name.empty()) from.refuse("serviceName", "expected NAME or GROUP@@NAME");
    const auto clusters = from.text("clusters");
    const bool healthy_only = from.flag("healthyOnly", false);
    if (!from.error().empty()) return call.respond(error(Errc::Malformed, from.error()));
    const auto render = [name, clusters, healthy_only](const Listing& listing) {
        // Clients file the list under its name and `clusters`, so both are returned as they came.
        return answer({{"name", name.grouped()},
                       {"clusters", clusters},
                       {"cacheMillis", kListAgainMs},
                       {"hosts", hosts_in(listing, name, clusters, healthy_only)}});
    };
    // The time is added as text, so that the rest of the response can be cached.
    const auto start = "{\"lastRefTime\":" + std::to_string(call.node.clock().wall().ms) + ",";
    const auto key = json::array({name.space, name.group, name.name, clusters, healthy_only});
    call.directory().answer("nacos.instances " + key.dump(), render,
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
