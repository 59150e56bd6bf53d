#include "node/host/features/access/feature.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/api/values.h"
#include "node/base/level.h"
#include "node/catalog/leases.h"
#include "node/host/core/access_tokens.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

namespace shoal::host {
namespace {

using nlohmann::json;

json access_token_json(const access::TokenRecord& record, WallTime now) {
    json out{{"name", record.grant.name},
             {"role", std::string{access::role_name(record.grant.role)}},
             {"projects", record.grant.projects},
             {"kv", record.grant.kv_prefixes},
             {"created", show_time(record.created)},
             {"expired", record.has_expired(now)}};
    if (record.expires.ms != 0) out["expires"] = show_time(record.expires);
    return out;
}

// Returns 0 if the value is not a valid lifetime.
std::int64_t token_lifetime_ms(const json& value) {
    constexpr std::chrono::days kLifetimeMax{3650};
    const auto text = value.is_string() ? value.get<std::string>() : value.dump() + "ms";
    const auto lifetime = api::parse_duration(text, kLifetimeMax);
    return lifetime ? lifetime->count() : 0;
}

Result<access::TokenRecord> requested_access_token(const Call& call) {
    std::string wrong;
    FieldReader body{call.body, wrong};
    const auto role = access::parse_role(body.text("role"));
    if (!role) body.refuse("role", "expected admin, deploy, read or service");
    access::TokenRecord record{.grant = {.name = call.name,
                                         .role = role.value_or(access::Role::Read),
                                         .projects = body.texts("projects"),
                                         .kv_prefixes = body.texts("kv")},
                               .created = call.clock().wall()};
    if (!body.value("lifetime_ms").is_null()) {
        const auto lifetime = token_lifetime_ms(body.value("lifetime_ms"));
        if (lifetime == 0) body.refuse("lifetime_ms", "expected a duration from 1ms to 3650d");
        record.expires = WallTime{record.created.ms + lifetime};
    }
    body.refuse_unread();
    if (!wrong.empty()) return fail(Errc::Malformed, wrong);
    if (const auto checked = access::validate(record.grant); !checked) return fail(checked.error());
    return record;
}

void list_access_tokens(const Call& call) {
    auto out = json::array();
    for (const auto& record : all_access_tokens(call.member())) {
        out.push_back(access_token_json(record, call.clock().wall()));
    }
    call.respond(answer(out));
}

void add_access_token(const Call& call) {
    const auto requested = write_options_of(call.request);
    if (!requested) return call.respond(error(requested.error()));
    const auto record = requested_access_token(call);
    if (!record) return call.respond(error(record.error()));
    const auto checked = check_new_access_token(call.member(), record->grant);
    if (!checked) return call.respond(error(checked.error()));
    remove_expired_access_tokens(call.member());
    auto issued = issue_access_token(call.member(), *record);
    if (!issued) return call.respond(error(Errc::Conflict, issued.error().detail));
    auto details = access_token_json(*record, call.clock().wall());
    details["token"] = issued->text;
    wipe(issued->text);
    const auto done = [respond = call.respond, name = call.name,
                       details](const OperationResult<WriteReceipt>& written) {
        if (!written && written.error().code == Errc::TimedOut) {
            return respond(error(Errc::TimedOut, written.error().detail,
                                 "the token is not shown; shoal access rm " + name));
        }
        respond(answer_write(written, "name", name, details));
    };
    // A repeated request would have another secret, so the client cannot choose the submission ID.
    write_access_token(call.member(), call.name, std::move(issued->entry),
                       WriteOptions{.acks = requested->acks}, done);
}

std::set<std::string> services_registered_by(const ClusterView& cluster, const std::string& token) {
    auto records =
        agent::facts_below(cluster.store(), cluster.self(), std::string{agent::kServicePrefix});
    // Decoding thousands of unrelated records would block the event loop.
    std::erase_if(records, [&](const auto& record) {
        return to_text(record.second.view()).find(token) == std::string::npos;
    });
    const auto leases = catalog::leases_in(records);
    std::set<std::string> out;
    for (const auto* lease : catalog::current(cluster.view(), leases)) {
        if (lease->what.owner == token) out.insert(lease->what.client_name());
    }
    return out;
}

void remove_access_token(const Call& call) {
    const auto options = write_options_of(call.request);
    if (!options) return call.respond(error(options.error()));
    // A service token that a revocation has ended is not listed, but can still send heartbeats.
    const auto& cluster = call.member().cluster();
    const auto key = access_token_key(call.name);
    const auto* stored = cluster.store().find(key);
    if ((stored == nullptr || stored->tombstone) &&
        !was_written(cluster, key, options->submission)) {
        return call.respond(
            not_found("there is no access token '" + call.name + "'", "shoal access ls"));
    }
    for (const auto& name : stored_token_names(call.member(), access_token_key(""))) {
        if (!access::is_session_of(name, call.name)) continue;
        write_access_token(call.member(), name, std::nullopt, {}, [](const auto& /*written*/) {});
    }
    const json details{{"services", services_registered_by(cluster, call.name)}};
    const auto done = [respond = call.respond, name = call.name,
                       details](const OperationResult<WriteReceipt>& written) {
        respond(answer_write(written, "name", name, details));
    };
    write_access_token(call.member(), call.name, std::nullopt, *options, done);
}

// clang-format off

constexpr auto kAccessShapes = std::to_array<Shape>({
    {"AccessToken", "name:text role:text projects:[text] kv:[text] created:text expires?:text expired:flag"},
});

constexpr auto kAccessRoutes = std::to_array<Route>({
    {"GET", "/v1/access", Who::Member, "", "", "[AccessToken]", "lists the access tokens, without their secrets", list_access_tokens},
    {"POST", "/v1/access/{name}", Who::Member, "acks:number", "role:text projects?:[text] kv?:[text] lifetime_ms?:number|text", "Written AccessToken token:text", "creates an access token and returns it once", add_access_token},
    {"DELETE", "/v1/access/{name}", Who::Member, kOfWrite, "", "Written name:text services?:[text]", "removes an access token", remove_access_token},
});

// clang-format on

}  // namespace

AccessFeature::AccessFeature(const AgentOptions& options)
    : Feature(kAccessRoutes, kAccessShapes), options_(options) {}

api::Warnings AccessFeature::warnings(const Member& /*member*/) const {
    api::Warnings out;
    for (const auto& face : options_.faces) {
        if (face.name != "consul" || face.requires_token || !face.kv_prefixes.empty()) continue;
        std::string text = "anybody who can connect to the Consul API at ";
        text.append(to_string(face.at)).append(face.writes ? " can read and write" : " can read");
        text.append(" all keys of the key-value store; append ',token' or ',kv=PREFIX' to --face");
        out.push_back({"open-api", std::move(text)});
    }
    return out;
}

LimitUses AccessFeature::limits(const Member& member) const {
    return {{"the cluster has many access tokens", count_access_tokens(member),
             access_token_limit(), "tokens",
             "remove some with 'shoal access rm', and create new ones with --for"}};
}

}  // namespace shoal::host
