#include "node/host/features/access/feature.h"

#include "node/agent/all_logs.h"
#include "node/agent/facts.h"
#include "node/api/endpoints/access.h"
#include "node/catalog/leases.h"
#include "node/host/core/access_tokens.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"

#include <fmt/format.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

namespace shoal::host {
namespace {

api::AccessToken describe_access_token(const access::TokenRecord& record, WallTime now) {
    return {.name = record.grant.name,
            .role = std::string{access::role_name(record.grant.role)},
            .projects = record.grant.projects,
            .kv = record.grant.kv_prefixes,
            .max_priority = record.grant.max_priority,
            .created = show_time(record.created),
            .expires = record.expires.ms == 0 ? "" : show_time(record.expires),
            .expired = record.has_expired(now)};
}

Result<access::TokenRecord> requested_access_token(const CallOf<api::kAddAccessToken>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    const auto role = access::parse_role(body->role);
    if (!role) return fail(Errc::Malformed, "role: expected admin, deploy, read or service");
    if (body->lifetime_ms == 0) {
        return fail(Errc::Malformed, std::string{"lifetime_ms: "} + api::kExpectedTokenLifetime);
    }
    access::TokenRecord record{
        .grant = {call.name, *role, body->projects, body->kv, body->max_priority},
        .created = call.clock().wall()};
    if (body->lifetime_ms) record.expires = WallTime{record.created.ms + *body->lifetime_ms};
    if (const auto checked = access::validate(record.grant); !checked) return fail(checked.error());
    return record;
}

void list_access_tokens(const CallOf<api::kListAccessTokens>& call) {
    std::vector<api::AccessToken> out;
    for (const auto& record : all_access_tokens(call.member())) {
        out.push_back(describe_access_token(record, call.clock().wall()));
    }
    call.reply(std::move(out));
}

void add_access_token(const CallOf<api::kAddAccessToken>& call) {
    const auto requested = write_options_of(call.request);
    if (!requested) return call.respond(error(requested.error()));
    const auto record = requested_access_token(call);
    if (!record) return call.respond(error(record.error()));
    const auto checked = check_new_access_token(call.member(), record->grant);
    if (!checked) return call.respond(error(checked.error()));
    remove_expired_access_tokens(call.member());
    auto issued = issue_access_token(call.member(), *record);
    if (!issued) return call.respond(error(Errc::Conflict, issued.error().detail));
    const auto reply = call.reply.after_write(
        {.details = describe_access_token(*record, call.clock().wall()), .token = issued->text});
    wipe(issued->text);
    const auto done = [respond = call.respond, name = call.name,
                       reply](const OperationResult<WriteReceipt>& written) {
        if (!written && written.error().code == Errc::TimedOut) {
            return respond(error(Errc::TimedOut, written.error().detail,
                                 "the token is not shown; shoal access rm " + name));
        }
        reply(written);
    };
    write_access_token(call.member(), call.name, std::move(issued->entry),
                       WriteOptions{.acks = requested->acks}, done);
}

std::vector<std::string> services_registered_by(const ClusterView& cluster,
                                                const std::string& token) {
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
    return {out.begin(), out.end()};
}

void remove_access_token(const CallOf<api::kRemoveAccessToken>& call) {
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
    const auto done = call.reply.after_write(
        {.name = call.name, .services = services_registered_by(cluster, call.name)});
    write_access_token(call.member(), call.name, std::nullopt, *options, done);
}

constexpr std::array kAccessRoutes{
    route<api::kListAccessTokens, list_access_tokens>(),
    route<api::kAddAccessToken, add_access_token>(),
    route<api::kRemoveAccessToken, remove_access_token>(),
};

}  // namespace

AccessFeature::AccessFeature(const AgentOptions& options)
    : Feature(kAccessRoutes), options_(options) {}

// Some clients take a refusal for an empty configuration.
api::Warnings AccessFeature::warnings(const Member& member) const {
    api::Warnings out;
    for (const auto& face : options_.faces) {
        const bool is_nacos = face.name == "nacos";
        if (!is_nacos && face.name != "consul" && face.name != "spring-config") continue;
        if (face.requires_token || !face.kv_prefixes.empty()) continue;
        const std::string prefix = is_nacos ? "nacos/" : "config/";
        if (stored_token_names(member, std::string{agent::kKvPrefix} + prefix).empty()) continue;
        out.push_back({"closed-api",
                       fmt::format("the {0} API at {1} does not serve the values below {2}; append "
                                   "',kv={2}' or ',token' to the agent's setting 'face'",
                                   face.name, to_string(face.at), prefix)});
    }
    return out;
}

LimitUses AccessFeature::limits(const Member& member) const {
    return {{"the cluster has many access tokens", count_access_tokens(member),
             access_token_limit(), "tokens",
             "remove some with 'shoal access rm', and create new ones with --for"}};
}

}  // namespace shoal::host
