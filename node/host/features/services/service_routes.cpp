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
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"
#include "node/platform/sys/clock.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr std::uint64_t kWatchWaitMost = 30'000;

json view_door(const catalog::Door& door) {
    return {{"port", door.port.number},
            {"protocol", door.port.protocol == job::Protocol::Udp ? "udp" : "tcp"},
            {"at", door.at},
            {"published", door.published}};
}

json view_instance(const catalog::Instance& instance) {
    json doors = json::array();
    for (const auto& door : instance.doors) {
        doors.push_back(view_door(door));
    }
    return {{"replica", instance.slot},  {"node", instance.node_name},
            {"zone", instance.zone},     {"address", instance.address},
            {"ports", std::move(doors)}, {"answers", instance.answers},
            {"state", instance.state},   {"since", show_time(instance.since)},
            {"tags", instance.tags},     {"labels", instance.labels},
            {"weight", instance.weight}, {"detail", instance.detail}};
}

catalog::Check check_in(FieldReader from) {
    using Kind = catalog::Check::Kind;
    const std::map<std::string, Kind> kinds{
        {"none", Kind::None}, {"ttl", Kind::Ttl}, {"http", Kind::Http}, {"tcp", Kind::Tcp}};
    catalog::Check out;
    if (const auto kind = kinds.find(from.text("kind")); kind != kinds.end()) {
        out.kind = kind->second;
    } else {
        from.refuse("kind", "expected none, ttl, http or tcp");
    }
    out.target = from.text("target");
    out.every_ms = from.milliseconds("every_ms", out.every_ms);
    out.timeout_ms = from.milliseconds("timeout_ms", out.timeout_ms);
    out.drop_after_ms = from.milliseconds("drop_after_ms");
    out.headers = from.texts("headers");
    out.insecure = from.flag("insecure");
    from.refuse_unread();
    return out;
}

// Adds the checks of "more_checks" to that of "check".
void read_more_checks(FieldReader& from, std::string& error, catalog::Registration& out) {
    const json& more = from.value("more_checks");
    if (more.is_null() || more == json::array()) return;
    if (!more.is_array() || !std::all_of(more.begin(), more.end(), std::mem_fn(&json::is_object))) {
        return from.refuse("more_checks", "expected a list of checks");
    }
    auto all = out.checks();
    for (const json& one : more) {
        all.push_back(check_in(FieldReader{one, error, "more_checks."}));
    }
    if (std::ranges::count(all, catalog::Check::Kind::None, &catalog::Check::kind) > 0) {
        return from.refuse("more_checks", "each check, also 'check', must be ttl, http or tcp");
    }
    out.set_checks(all, std::vector<catalog::CheckResult>(all.size()));
}

// A service reports to its first TTL check, or else to its first check.
std::size_t reported_check(const catalog::Registration* known) {
    if (known == nullptr) return 0;
    const auto all = known->checks();
    const auto ttl = std::ranges::find(all, catalog::Check::Kind::Ttl, &catalog::Check::kind);
    return ttl == all.end() ? 0 : static_cast<std::size_t>(ttl - all.begin());
}

Result<catalog::Registration> registration_in(const json& body, const std::string& id) {
    std::string wrong;
    FieldReader from{body, wrong};
    catalog::Registration out{.id = id,
                              .name = from.text("name"),
                              .address = from.text("address"),
                              .port = static_cast<std::uint16_t>(from.number("port", UINT16_MAX)),
                              .tags = from.texts("tags"),
                              .labels = from.text_map("labels"),
                              .weight = from.number("weight", UINT16_MAX, 1)};
    if (!from.value("check").is_null()) out.check = check_in(from.nested("check"));
    read_more_checks(from, wrong, out);
    if (const auto own = from.text("id"); !own.empty() && own != id) {
        from.refuse("id", "expected the one in the path");
    }
    from.refuse_unread();
    if (!wrong.empty()) return fail(Errc::Malformed, wrong);
    return out;
}

json view_service(const catalog::Service& service) {
    json instances = json::array();
    for (const auto& instance : service.instances) {
        instances.push_back(view_instance(instance));
    }
    return {{"name", service.name},
            {"plain_name", plain_name(service)},
            {"registered", service.registered},
            {"labels", service.labels},
            {"instances", std::move(instances)}};
}

// What has changed since the number that the token has; without one, that all has to be read anew.
// A number says nothing to another node, so it stands behind the node's id.
json view_changes(const NodeId& self, const Changes& changes, const Changes::Prefixes& prefixes,
                  std::optional<std::uint64_t> since) {
    const auto keys = since ? changes.after(prefixes, *since) : std::nullopt;
    return {{"next", to_short(self) + "-" + std::to_string(changes.now())},
            {"reset", !keys},
            {"changed", keys.value_or(std::vector<std::string>{})}};
}

Result<Changes::Prefixes> watched_prefixes(const http::Request& request) {
    constexpr std::size_t kPrefixesMax = 16;
    Changes::Prefixes out;
    if (request.query.contains("prefix")) out.push_back(request.query.at("prefix"));
    if (request.query.contains("prefixes")) {
        const auto listed = split(request.query.at("prefixes"), ',');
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
    answer_when_kept(call.node, id, answer({{"id", call.name}}), call.respond);
}

void list_services(const Call& call) {
    const auto render = [](const Listing& listing) {
        json services = json::array();
        for (const auto& service : listing.services()) {
            services.push_back(view_service(service));
            if (service.self_registered.empty()) continue;
            services.push_back(view_service({.name = plain_name(service),
                                             .registered = true,
                                             .instances = service.self_registered}));
        }
        return answer({{"services", std::move(services)}});
    };
    // The members of the two objects are joined as text, so that the list is not parsed again.
    auto date = answer(dated(call.node, json::object())).body;
    date.replace(date.rfind('}'), std::string::npos, ",");
    call.features.get<ServicesFeature>().directory().answer(
        "services", render, [date, respond = call.respond](http::Response response) {
            if (response.status == 200) response.body.replace(0, 1, date);
            respond(std::move(response));
        });
}

void register_service(const Call& call) {
    auto wish = registration_in(call.body, call.name);
    if (!wish) return call.respond(error(wish.error()));
    const auto& cluster = call.member().cluster();
    if (wish->address.empty()) {
        const auto self = cluster.membership().find(cluster.self());
        if (self) wish->address = self->claim.endpoint.ip;
    }
    json receipt{{"id", call.name}};
    // An agent of release 0.2.0 ignores "more_checks", which a client can tell by this field.
    if (!wish->more_checks.empty()) receipt["checks"] = wish->checks().size();
    const auto taken = services::add(leases_of(call), call.caller, std::move(*wish));
    if (!taken) return call.respond(error(taken.error()));
    answer_when_kept(call.node, *taken, answer(receipt), call.respond);
}

void tell_health(const Call& call) {
    const auto health = call.body.value("health", json{});
    const auto output = call.body.value("output", json(""));
    for (const auto one :
         {catalog::Health::Passing, catalog::Health::Warning, catalog::Health::Critical}) {
        if (health != std::string{to_string(one)} || !output.is_string()) continue;
        const auto id = service_id(call);
        const auto heard = services::report_health(leases_of(call), call.caller, id,
                                                   {one, output.get<std::string>()},
                                                   reported_check(leases_of(call).find(id)));
        return heard ? confirm_service(call, id) : call.respond(error(heard.error()));
    }
    call.respond(error(Errc::Malformed, "health: passing, warning or critical"));
}

void deregister_service(const Call& call) {
    const auto id = service_id(call);
    const auto removed = services::remove(leases_of(call), call.caller, id);
    if (!removed) return call.respond(error(removed.error()));
    confirm_service(call, id);
}

// This has its own path, because a released agent ignores unknown parameters of the route above.
void deregister_absent_service(const Call& call) {
    const auto holder = call.request.query.find("holder");
    if (holder == call.request.query.end()) {
        return call.respond(error(Errc::Malformed, "holder: the name of the absent node"));
    }
    const auto& node_name = holder->second;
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

void watch_registry(const Call& call) {
    const auto wait = milliseconds_of(call.request, "wait_ms");
    if (!wait || *wait > kWatchWaitMost) {
        return call.respond(error(Errc::Malformed, "wait_ms: at most 30000, or 30s"));
    }
    const auto word = [&](const char* name) {
        const auto found = call.request.query.find(name);
        return found == call.request.query.end() ? std::string{} : found->second;
    };
    auto& changes = call.node.changes();
    const auto watched = watched_prefixes(call.request);
    if (!watched) return call.respond(error(watched.error()));
    const auto& prefixes = *watched;
    const auto self = call.member().cluster().self();
    const auto since = number_in(word("since"), self);
    const auto known = view_changes(self, changes, prefixes, since);
    if (*wait == 0 || known["reset"] == true || !known["changed"].empty()) {
        return call.respond(answer(dated(call.node, known)));
    }
    changes.await(prefixes, *since, std::chrono::milliseconds{*wait},
                  [self, &node = call.node, &changes, prefixes, since, respond = call.respond] {
                      respond(answer(dated(node, view_changes(self, changes, prefixes, since))));
                  });
}

}  // namespace shoal::host
