#include "node/compat/consul/consul_agent.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/compat/callers.h"
#include "node/compat/consul/consul_parameters.h"
#include "node/compat/consul/consul_registration.h"
#include "node/compat/consul/consul_words.h"
#include "node/host/features/services/check_targets.h"
#include "node/host/features/services/kept.h"
#include "node/host/features/services/operations.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"

#include <algorithm>
#include <array>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::host::consul {
namespace {

using catalog::Check;
using catalog::Health;
using catalog::Registration;

// Checks with their results, each under an ID that does not depend on its place in the list.
struct CheckList {
    std::vector<Check> checks{};
    std::vector<catalog::CheckResult> results{};

    void add(Check check, catalog::CheckResult result) {
        checks.push_back(std::move(check));
        results.push_back(std::move(result));
    }

    void add_from(const Registration& what, const std::function<bool(const std::string&)>& wanted) {
        auto all = what.checks();
        const auto found = what.check_results();
        for (std::size_t i = 0; i < all.size(); ++i) {
            all[i].id = what.check_id(i);
            if (all[i].kind != Check::Kind::None && wanted(all[i].id)) add(all[i], found[i]);
        }
    }

    [[nodiscard]] bool has(const std::string& id) const {
        return std::any_of(checks.begin(), checks.end(),
                           [&](const Check& one) { return one.id == id; });
    }
};

// Returns null if this node has no such service that the caller may mean.
const Registration* service_called(const FaceCall& call, const std::string& id) {
    return call.leases().find_for(requester_of(call), id, [&](const Registration& what) {
        return what.binding || what.id == catalog::portable_name(id);
    });
}

// An unknown ID is returned too, so that a caller without the right to write learns only that.
std::optional<std::string> catalog_id(const FaceCall& call, const std::string& id) {
    if (const auto* known = service_called(call, id)) return known->id;
    auto unknown = catalog::portable_name(id);
    if (call.leases().find(unknown) != nullptr) return std::nullopt;
    return unknown;
}

// A container that has such a check of its own means no other.
std::vector<Leases::CheckOf> checks_with_id(const FaceCall& call, const std::string& check_id) {
    const auto requester = requester_of(call);
    std::vector<Leases::CheckOf> own;
    std::vector<Leases::CheckOf> others;
    for (auto& one : call.leases().with_check(check_id)) {
        const Registration& what = *call.leases().find(one.id);
        if (may_change(requester, what))
            (is_bound_to(requester, what) ? own : others).push_back(std::move(one));
    }
    return own.empty() ? others : own;
}

// By a check's ID. The first check is also found as "service:ID", "service:ID:1" and "ID".
std::vector<Leases::CheckOf> checks_called(const FaceCall& call, const std::string& name) {
    constexpr std::string_view kPrefix = "service:";
    const auto id = name.substr(name.starts_with(kPrefix) ? kPrefix.size() : 0);
    const auto* own = service_called(call, id);
    if (own != nullptr && own->check_id(0) == name) return {{own->id}};  // without a search
    if (auto named = checks_with_id(call, name); !named.empty()) return named;
    if (own != nullptr) return {{own->id}};
    const auto colon = id.rfind(':');
    if (colon == std::string::npos) return {};
    const auto place = parse_number<std::size_t>(id.substr(colon + 1)).value_or(0);
    own = service_called(call, id.substr(0, colon));
    if (own == nullptr || place == 0 || place > own->checks().size()) return {};
    return {{own->id, place - 1}};
}

http::Response no_service(const std::string& id) {
    return plain(404, "Unknown service ID \"" + id + "\"");
}

// `why` is an Error or an OperationError.
http::Response refusal_of(const auto& why) {
    if (why.code == Errc::Denied) return plain(403, "Permission denied: " + why.detail);
    return plain(why.code == Errc::Conflict   ? 409
                 : why.code == Errc::TooLarge ? 429
                                              : 400,
                 why.detail);
}

// `id` is the ID of the service as the client has sent it.
http::Response refusal_for(const std::string& id, const OperationError& why) {
    return why.code == Errc::NotFound ? no_service(id) : refusal_of(why);
}

void confirm(const FaceCall& call, const std::string& id) {
    answer_when_kept(call.node, id, plain(200, ""), call.respond);
}

void take(const FaceCall& call, Registration wish) {
    const auto id = services::add(call.leases(), call.caller, std::move(wish));
    if (!id) return call.respond(refusal_of(id.error()));
    confirm(call, *id);
}

// As with Consul, the checks that have IDs of their own outlast a new registration.
void keep_named_checks(Registration& wish, const Registration& known) {
    CheckList all;
    all.add_from(wish, [](const std::string& /*id*/) { return true; });
    const auto count = all.checks.size();
    all.add_from(known, [&](const std::string& id) {
        return !all.has(id) && !id.starts_with("service:" + known.client_id());
    });
    if (all.checks.size() > count) wish.set_checks(all.checks, all.results);
}

void register_service(const FaceCall& call, const std::string& /*name*/) {
    const auto body = body_of(call.request);
    if (!body) return call.respond(plain(400, "Request decode failed: " + body.error().detail));
    auto wish = registration_in(*body);
    if (!wish) return call.respond(refusal_of(wish.error()));
    if (wish->address.empty()) wish->address = call.node.advertised().ip;
    if (!is_local_caller(call)) forbid_loopback(*wish);
    attribute_to_job(call, *wish);
    const auto* known = call.leases().find(wish->id);
    if (known != nullptr && !is_on(call, "replace-existing-checks")) {
        keep_named_checks(*wish, *known);
    }
    take(call, std::move(*wish));
}

void deregister_service(const FaceCall& call, const std::string& id) {
    const auto own = catalog_id(call, id);
    if (!own) return call.respond(no_service(id));
    const auto removed = services::remove(call.leases(), call.caller, *own);
    if (!removed) return call.respond(refusal_for(id, removed.error()));
    confirm(call, *own);
}

void switch_maintenance(const FaceCall& call, const std::string& id) {
    if (!call.has("enable")) return call.respond(plain(400, "enable: expected true or false"));
    const bool on = is_on(call, "enable");
    const auto reason = on ? call.word("reason") : std::string{};
    if (reason.size() > catalog::kTextMax) {
        return call.respond(plain(400, "reason: expected up to 512 bytes"));
    }
    const auto own = catalog_id(call, id);
    if (!own) return call.respond(no_service(id));
    const auto switched = services::set_maintenance(call.leases(), call.caller, *own, on, reason);
    if (!switched) return call.respond(refusal_for(id, switched.error()));
    confirm(call, *own);
}

void register_check(const FaceCall& call, const std::string& /*name*/) {
    auto one = body_of(call.request).and_then(check_in);
    if (!one) return call.respond(refusal_of(one.error()));
    if (one->service.empty()) {
        return call.respond(
            plain(501, "Checks of nodes are not kept; name a service in ServiceID"));
    }
    const auto* known = service_called(call, one->service);
    if (known == nullptr) return call.respond(no_service(one->service));
    if (one->check.id.empty()) {
        return call.respond(plain(400, "check: name: this field is required"));
    }
    if (!is_local_caller(call)) forbid_loopback(one->check);
    CheckList all;
    all.add_from(*known, [&](const std::string& id) { return id != one->check.id; });
    all.add(one->check, one->initial);
    auto changed = *known;
    changed.set_checks(all.checks, all.results);
    take(call, std::move(changed));
}

// Consul documents that an unknown check is no error.
void deregister_check(const FaceCall& call, const std::string& check_id) {
    std::string last;
    for (const auto& found : checks_with_id(call, check_id)) {
        auto changed = *call.leases().find(found.id);
        CheckList rest;
        rest.add_from(changed, [&](const std::string& id) { return id != check_id; });
        changed.set_checks(rest.checks, rest.results);
        const auto taken = services::add(call.leases(), call.caller, std::move(changed));
        if (!taken) return call.respond(refusal_of(taken.error()));
        last = *taken;
    }
    confirm(call, last);
}

void hear(const FaceCall& call, const std::string& name, Health health, const std::string& output) {
    auto checks = checks_called(call, name);
    if (checks.empty()) return call.respond(plain(404, "Unknown check ID \"" + name + "\""));
    std::erase_if(checks, [&](const Leases::CheckOf& one) {
        const auto kind = call.leases().find(one.id)->checks()[one.check].kind;
        return kind == Check::Kind::Http || kind == Check::Kind::Tcp;
    });
    if (checks.empty()) {
        return call.respond(plain(400, "Check \"" + name + "\" has no TTL: the node runs it"));
    }
    for (const auto& one : checks) {
        const auto heard = services::report_health(call.leases(), call.caller, one.id,
                                                   {health, output}, one.check);
        if (!heard) return call.respond(refusal_for(one.id, heard.error()));
    }
    confirm(call, checks.back().id);
}

template <Health State>
void hear_state(const FaceCall& call, const std::string& name) {
    hear(call, name, State, call.word("note"));
}

void update_check(const FaceCall& call, const std::string& name) {
    const auto body = body_of(call.request);
    if (!body) return call.respond(refusal_of(body.error()));
    std::string error;
    FieldReader from{*body, error};
    const auto status = from.text("status");
    const auto health = parse_health(status == "pass"   ? "passing"
                                     : status == "warn" ? "warning"
                                     : status == "fail" ? "critical"
                                                        : status);
    if (!health) from.refuse("Status", "passing, warning or critical");
    const auto output = from.text("output");
    from.refuse_unread();
    if (!error.empty()) return call.respond(plain(400, error));
    hear(call, name, *health, output);
}

struct AgentWrite {
    std::string_view path;  // an ID follows where it ends in '/'
    std::string_view parameters;
    void (*answer)(const FaceCall& call, const std::string& id);
};

constexpr std::array kWrites{
    AgentWrite{"/v1/agent/service/register", "replace-existing-checks", register_service},
    AgentWrite{"/v1/agent/service/deregister/", "", deregister_service},
    AgentWrite{"/v1/agent/service/maintenance/", "enable reason", switch_maintenance},
    AgentWrite{"/v1/agent/check/register", "", register_check},
    AgentWrite{"/v1/agent/check/deregister/", "", deregister_check},
    AgentWrite{"/v1/agent/check/update/", "", update_check},
    AgentWrite{"/v1/agent/check/pass/", "note", hear_state<Health::Passing>},
    AgentWrite{"/v1/agent/check/warn/", "note", hear_state<Health::Warning>},
    AgentWrite{"/v1/agent/check/fail/", "note", hear_state<Health::Critical>}};

}  // namespace

bool answer_agent(const FaceCall& call, const std::string& path) {
    const auto* found = std::find_if(kWrites.begin(), kWrites.end(), [&](const AgentWrite& one) {
        return one.path.ends_with('/') ? path.starts_with(one.path) : path == one.path;
    });
    if (found == kWrites.end()) return false;
    // Old clients, such as python-consul, make these calls with GET.
    if (call.request.method == "HEAD" || call.request.method == "OPTIONS") {
        call.respond(plain(405, path + " takes PUT"));
    } else if (call.caller.read_only) {
        call.respond(plain(403,
                           "Permission denied: this API is read-only; enable writes with --face "
                           "consul=ADDRESS,write"));
    } else {
        found->answer(with_parameters(call, found->parameters), path.substr(found->path.size()));
    }
    return true;
}

}  // namespace shoal::host::consul
