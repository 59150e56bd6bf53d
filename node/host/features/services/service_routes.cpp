#include "node/host/features/services/service_routes.h"

#include "node/agent/all_logs.h"
#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/host/core/changes.h"
#include "node/host/core/node_names.h"
#include "node/host/features/services/feature.h"
#include "node/host/features/services/kept.h"
#include "node/host/features/services/known_services.h"
#include "node/host/features/services/operations.h"
#include "node/host/router/answers.h"
#include "node/host/router/as_of.h"
#include "node/host/router/requests.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

api::ServicePort view_door(const catalog::Door& door) {
    return {.port = door.port.number,
            .protocol = door.port.protocol == job::Protocol::Udp ? "udp" : "tcp",
            .at = door.at,
            .published = door.published};
}

api::ServiceInstance view_instance(const catalog::Instance& instance) {
    std::vector<api::ServicePort> doors;
    doors.reserve(instance.doors.size());
    for (const auto& door : instance.doors) {
        doors.push_back(view_door(door));
    }
    return {.replica = instance.slot,
            .node = instance.node_name,
            .zone = instance.zone,
            .address = instance.address,
            .ports = std::move(doors),
            .answers = instance.answers,
            .state = instance.state,
            .since = show_time(instance.since),
            .tags = instance.tags,
            .labels = instance.labels,
            .weight = instance.weight,
            .detail = instance.detail};
}

Result<catalog::Check> check_in(const api::ServiceCheck& from) {
    using Kind = catalog::Check::Kind;
    const std::map<std::string, Kind> kinds{
        {"none", Kind::None}, {"ttl", Kind::Ttl}, {"http", Kind::Http}, {"tcp", Kind::Tcp}};
    const auto kind = kinds.find(from.kind);
    if (kind == kinds.end()) return fail(Errc::Malformed, "kind: expected none, ttl, http or tcp");
    catalog::Check out{.kind = kind->second,
                       .target = from.target,
                       .drop_after_ms = from.drop_after_ms,
                       .headers = api::or_empty(from.headers),
                       .insecure = from.insecure.value_or(false)};
    if (from.every_ms) out.every_ms = static_cast<std::uint32_t>(*from.every_ms);
    if (from.timeout_ms) out.timeout_ms = *from.timeout_ms;
    return out;
}

// Adds the checks of "more_checks" to that of "check".
Result<void> read_more_checks(const api::NewService& from, catalog::Registration& out) {
    if (from.more_checks.empty()) return {};
    auto all = out.checks();
    for (const auto& item : from.more_checks) {
        if (!item.is_object())
            return fail(Errc::Malformed, std::string{"more_checks: "} + api::kExpectedChecks);
        api::ServiceCheck fields;
        const auto read = api::read_body(api::table_of(fields), item, {});
        const auto check = read ? check_in(fields) : fail(read.error());
        if (!check) return fail(Errc::Malformed, "more_checks." + check.error().detail);
        all.push_back(*check);
    }
    if (std::ranges::count(all, catalog::Check::Kind::None, &catalog::Check::kind) > 0) {
        return fail(Errc::Malformed,
                    "more_checks: each check, also 'check', must be ttl, http or tcp");
    }
    out.set_checks(all, std::vector<catalog::CheckResult>(all.size()));
    return {};
}

// A service reports to its first TTL check, or else to its first check.
std::size_t reported_check(const catalog::Registration* known) {
    if (known == nullptr) return 0;
    const auto all = known->checks();
    const auto ttl = std::ranges::find(all, catalog::Check::Kind::Ttl, &catalog::Check::kind);
    return ttl == all.end() ? 0 : static_cast<std::size_t>(ttl - all.begin());
}

Result<catalog::Registration> registration_in(const CallOf<api::kRegisterService>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    const auto check = body->check ? check_in(*body->check) : catalog::Check{};
    if (!check) return fail(Errc::Malformed, "check: " + check.error().detail);
    catalog::Registration out{.id = call.name,
                              .name = body->name,
                              .address = body->address,
                              .port = body->port,
                              .tags = body->tags,
                              .labels = body->labels,
                              .weight = body->weight.value_or(1),
                              .check = *check};
    if (const auto read = read_more_checks(*body, out); !read) return fail(read.error());
    if (!body->id.empty() && body->id != call.name)
        return fail(Errc::Malformed, "id: expected the one in the path");
    return out;
}

api::Service view_service(const catalog::Service& service) {
    std::vector<api::ServiceInstance> instances;
    instances.reserve(service.instances.size());
    for (const auto& instance : service.instances) {
        instances.push_back(view_instance(instance));
    }
    return {.name = service.name,
            .plain_name = plain_name(service),
            .registered = service.registered,
            .labels = service.labels,
            .instances = std::move(instances)};
}

// What has changed since the number that the token has; without one, that all has to be read anew.
// A number says nothing to another node, so it stands behind the node's id.
api::ChangedKeys view_changes(const NodeId& self, const Changes& changes,
                              const Changes::Prefixes& prefixes,
                              std::optional<std::uint64_t> since) {
    const auto keys = since ? changes.after(prefixes, *since) : std::nullopt;
    return {.next = to_short(self) + "-" + std::to_string(changes.now()),
            .reset = !keys,
            .changed = keys.value_or(std::vector<std::string>{})};
}

Result<Changes::Prefixes> watched_prefixes(const api::WatchQuery& query) {
    constexpr std::size_t kPrefixesMax = 16;
    Changes::Prefixes out;
    if (query.prefix) out.push_back(*query.prefix);
    if (query.prefixes) {
        const auto listed = split(*query.prefixes, ',');
        out.insert(out.end(), listed.begin(), listed.end());
    }
    if (out.size() > kPrefixesMax) return fail(Errc::Malformed, "prefixes: expected at most 16");
    // The empty prefix includes all others.
    return out.empty() ? Changes::Prefixes(1) : out;
}

std::optional<std::uint64_t> number_in(const std::string& token, const NodeId& self) {
    const auto own = to_short(self) + "-";
    if (!token.starts_with(own)) return std::nullopt;
    return parse_number<std::uint64_t>(std::string_view{token}.substr(own.size()));
}

}  // namespace

Leases& leases_of(const Call& call) {
    return call.features.get<ServicesFeature>().leases();
}

std::string service_id(const Call& call) {
    if (leases_of(call).find(call.name) != nullptr) return call.name;
    const auto* found =
        leases_of(call).find_for({}, call.name, [](const auto& /*any*/) { return true; });
    return found == nullptr ? call.name : found->id;
}

void confirm_service(const Call& call, const std::string& id) {
    answer_when_kept(call.node, id, answer(api::write_json(api::Identifier{call.name})),
                     call.respond);
}

void list_services(const CallOf<api::kListServices>& call) {
    const auto render = [](const Listing& listing) {
        std::vector<api::Service> services;
        for (const auto& service : listing.services()) {
            services.push_back(view_service(service));
            if (service.self_registered.empty()) continue;
            services.push_back(view_service({.name = plain_name(service),
                                             .registered = true,
                                             .instances = service.self_registered}));
        }
        return answer({{"services", api::write_json(std::move(services))}});
    };
    // The members of the two objects are joined as text, so that the list is not parsed again.
    auto date = answer(dated(call.node, nlohmann::json::object())).body;
    date.replace(date.rfind('}'), std::string::npos, ",");
    call.features.get<ServicesFeature>().directory().answer(
        "services", render, [date, respond = call.respond](http::Response response) {
            if (response.status == 200) response.body.replace(0, 1, date);
            respond(std::move(response));
        });
}

void register_service(const CallOf<api::kRegisterService>& call) {
    auto wish = registration_in(call);
    if (!wish) return call.respond(error(wish.error()));
    const auto& cluster = call.member().cluster();
    if (wish->address.empty()) {
        const auto self = cluster.membership().find(cluster.self());
        if (self) wish->address = self->claim.endpoint.ip;
    }
    api::RegisteredService receipt{.id = call.name};
    if (!wish->more_checks.empty()) receipt.checks = wish->checks().size();
    const auto taken = services::add(leases_of(call), call.caller, std::move(*wish));
    if (!taken) return call.respond(error(taken.error()));
    answer_when_kept(call.node, *taken, answer(api::write_json(receipt)), call.respond);
}

void tell_health(const CallOf<api::kReportHealth>& call) {
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    for (const auto one :
         {catalog::Health::Passing, catalog::Health::Warning, catalog::Health::Critical}) {
        if (!body || body->health != to_string(one)) continue;
        const auto id = service_id(call);
        const auto heard =
            services::report_health(leases_of(call), call.caller, id, {one, body->output},
                                    reported_check(leases_of(call).find(id)));
        return heard ? confirm_service(call, id) : call.respond(error(heard.error()));
    }
    call.respond(error(Errc::Malformed, "health: passing, warning or critical"));
}

void deregister_service(const CallOf<api::kDeregisterService>& call) {
    const auto id = service_id(call);
    const auto removed = services::remove(leases_of(call), call.caller, id);
    if (!removed) return call.respond(error(removed.error()));
    confirm_service(call, id);
}

// This has its own path, because a released agent ignores unknown parameters of the route above.
void deregister_absent_service(const CallOf<api::kDeregisterAbsentService>& call) {
    const auto query = call.read_query();
    if (!query || !query->holder) {
        return call.respond(error(Errc::Malformed, "holder: the name of the absent node"));
    }
    const auto& node_name = *query->holder;
    const auto& cluster = call.member().cluster();
    const auto node = find_node(cluster, node_name);
    if (!node) return call.respond(error(node.error()));
    if (standing_of(cluster, *node) == Standing::Alive) {
        return call.respond(error(Errc::Conflict, "node " + node_name + " is not absent",
                                  "deregister the service on that node"));
    }
    const auto prefix = std::string{agent::kServicePrefix} + catalog::portable_prefix(call.name);
    const auto leases = catalog::leases_in_force(
        cluster.view(), agent::facts_below(cluster.store(), cluster.self(), prefix));
    const auto lease = std::ranges::find_if(leases, [&](const catalog::Lease& one) {
        return one.node == *node && (one.what.client_id() == call.name || one.what.id == call.name);
    });
    if (lease == leases.end()) {
        return call.respond(
            not_found("node " + node_name + " holds no service '" + call.name + "'"));
    }
    const auto revoked = services::revoke(leases_of(call), call.caller, lease->what);
    if (!revoked) return call.respond(error(revoked.error()));
    confirm_service(call, catalog::name_of({.node = lease->node, .id = lease->what.id}));
}

void watch_registry(const CallOf<api::kWatch>& call) {
    const auto query = call.read_query();
    if (!query) return call.respond(error(query.error()));
    auto& changes = call.node.changes();
    const auto watched = watched_prefixes(*query);
    if (!watched) return call.respond(error(watched.error()));
    const auto& prefixes = *watched;
    const auto self = call.member().cluster().self();
    const auto since = number_in(query->since, self);
    const auto known = view_changes(self, changes, prefixes, since);
    if (query->wait_ms == 0 || known.reset || !known.changed.empty()) {
        return call.respond(answer(dated(call.node, api::write_json(known))));
    }
    changes.await(prefixes, *since, std::chrono::milliseconds{query->wait_ms},
                  [self, &node = call.node, &changes, prefixes, since, respond = call.respond] {
                      const auto news = view_changes(self, changes, prefixes, since);
                      respond(answer(dated(node, api::write_json(news))));
                  });
}

}  // namespace shoal::host
