#include "node/host/faces/consul_agent.h"

#include "node/api/quantities.h"
#include "node/host/daemon/requests.h"
#include "node/host/faces/consul_registration.h"
#include "node/host/faces/consul_words.h"
#include "node/host/leases/kept.h"
#include "node/host/leases/leases.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

namespace shoal::host::consul {
namespace {

using catalog::Check;
using catalog::Health;
using nlohmann::json;

std::string own_address(const FaceCall& call) {
    const auto self = call.agent().membership().find(call.agent().self());
    return self ? self->claim.endpoint.ip : std::string{};
}

// What a check is called: as its client named it, "service:ID", or "service:ID:2" for the second.
Leases::CheckOf check_called(const Leases& leases, const std::string& name) {
    constexpr std::string_view kPrefix = "service:";
    if (const auto named = leases.with_check(name)) return *named;
    const auto id = name.substr(name.starts_with(kPrefix) ? kPrefix.size() : 0);
    const auto colon = id.rfind(':');
    if (leases.find(id) != nullptr || colon == std::string::npos) return {id};
    const auto place = api::parse_number<std::size_t>(id.substr(colon + 1)).value_or(0);
    if (place == 0) return {id};
    return {id.substr(0, colon), place - 1};
}

http::Response no_service(const std::string& id) {
    return plain(404, "Unknown service ID \"" + id + "\"; register it first");
}

http::Response refusal_of(const Error& why) {
    return plain(why.code == Errc::Conflict   ? 409
                 : why.code == Errc::TooLarge ? 429
                                              : 400,
                 why.detail);
}

// Answers a change of a service; `known`: somebody has registered it here.
void conclude(const FaceCall& call, const std::string& id, bool known) {
    if (!known) return call.respond(no_service(id));
    answer_when_kept(call.node, id, plain(200, ""), call.respond);
}

void take(const FaceCall& call, catalog::Registration wish) {
    const auto id = call.leases.take(std::move(wish));
    if (!id) return call.respond(refusal_of(id.error()));
    conclude(call, *id, true);
}

void take_service(const FaceCall& call) {
    const auto body = body_of(call.request);
    if (!body) return call.respond(plain(400, "Request decode failed: " + body.error().detail));
    auto wish = registration_in(*body);
    if (!wish) return call.respond(refusal_of(wish.error()));
    if (wish->address.empty()) wish->address = own_address(call);
    take(call, std::move(*wish));
}

// A check by itself belongs to a service that is there.
void take_check(const FaceCall& call) {
    const auto body = body_of(call.request).value_or(json{});
    const auto* known = call.leases.find(text_in(body, "serviceid"));
    if (known == nullptr) return call.respond(no_service(text_in(body, "serviceid")));
    auto check = check_in(body);
    if (!check) return call.respond(refusal_of(check.error()));
    if (check->kind == Check::Kind::None) {
        return call.respond(plain(400, "check: expected one of http, tcp, grpc and ttl"));
    }
    const auto name = text_in(body, "id").empty() ? text_in(body, "name") : text_in(body, "id");
    if (check->kind == Check::Kind::Ttl) check->target = name;
    auto changed = *known;
    changed.add(std::move(*check));
    changed.health = text_in(body, "status") == "passing" ? changed.health : Health::Critical;
    take(call, std::move(changed));
}

void hear(const FaceCall& call, const std::string& name, Health health, const std::string& output) {
    const auto [id, check] = check_called(call.leases, name);
    conclude(call, id, call.leases.hear(id, health, output, check));
}

std::optional<Health> health_of(std::string_view word) {
    if (word == "pass" || word == "passing") return Health::Passing;
    if (word == "warn" || word == "warning") return Health::Warning;
    if (word == "fail" || word == "critical") return Health::Critical;
    return std::nullopt;
}

}  // namespace

bool answer_agent(const FaceCall& call, const std::string& what) {
    const auto behind = [&](std::string_view prefix) -> std::optional<std::string> {
        if (!what.starts_with(prefix)) return std::nullopt;
        return what.substr(prefix.size());
    };
    const auto of_service = behind("service/");
    const auto of_check = behind("check/");
    if (!of_service && !of_check) return false;
    // The other calls that python-consul makes with GET have a second part.
    const bool reads =
        call.request.method == "GET" && of_service && of_service->find('/') == std::string::npos;
    if (reads) return false;
    if (!call.writes) {
        call.respond(
            plain(403, "Permission denied: this face only reads; --face consul=ADDRESS,write"));
    } else if (what == "service/register") {
        take_service(call);
    } else if (what == "check/register") {
        take_check(call);
    } else if (const auto id = behind("service/deregister/")) {
        conclude(call, *id, call.leases.drop(*id));
    } else if (const auto kept = behind("service/maintenance/")) {
        conclude(call, *kept, call.leases.set_maintenance(*kept, call.word("enable") != "false"));
    } else if (behind("check/deregister/")) {
        call.respond(plain(200, ""));  // It goes with its service.
    } else if (const auto updated = behind("check/update/")) {
        const auto body = body_of(call.request).value_or(json{});
        const auto health = health_of(text_in(body, "status"));
        if (health) {
            hear(call, *updated, *health, text_in(body, "output"));
        } else {
            call.respond(plain(400, "Status: passing, warning or critical"));
        }
    } else if (of_check && health_of(of_check->substr(0, 4))) {
        hear(call, of_check->substr(std::min<std::size_t>(5, of_check->size())),
             *health_of(of_check->substr(0, 4)), call.word("note"));
    } else {
        return false;
    }
    return true;
}

}  // namespace shoal::host::consul
