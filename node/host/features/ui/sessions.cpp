#include "node/host/features/ui/sessions.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/host/core/access_tokens.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/ui/feature.h"
#include "node/host/router/answers.h"

#include <algorithm>

namespace shoal::host::ui {
namespace {

using access::Role;
using access::TokenRecord;

constexpr std::chrono::seconds kCodeLifetime{60};
constexpr std::uint32_t kDefaultSessionMs = 8 * 3'600'000;
constexpr std::size_t kSessionsPerOwner = 32;
constexpr std::ptrdiff_t kCodesPerOwner = 256;

std::string random_hex(std::size_t bytes) {
    return hex_encode(Secret::random(bytes).view());
}

// The projects of the cluster, for an administrator who wants the role deploy.
std::vector<std::string> all_projects(const placement::View& view) {
    std::set<std::string> out;
    for (const auto& [name, known] : view.jobs) {
        if (known.spec && !job::project_of(name).empty()) out.emplace(job::project_of(name));
    }
    if (out.size() > access::kScopesMax) return {"*"};
    return {out.begin(), out.end()};
}

// A session has at most the rights and the lifetime of its owner.
Result<TokenRecord> requested_session(const CallOf<api::kCreateSession>& call) {
    const access::Grant& owner = call.caller.grant;
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    const auto role =
        body->role.empty() ? owner.role : access::parse_role(body->role).value_or(Role::Service);
    if (role == Role::Service) return fail(Errc::Malformed, "role: expected admin, deploy or read");
    const auto lifetime = body->lifetime_ms.value_or(kDefaultSessionMs);
    if (lifetime == 0) return fail(Errc::Malformed, "lifetime_ms: expected more than 0");
    if (access::is_session_name(owner.name)) return access::deny(owner, "create another session");
    if (!owner.is_admin() && role != owner.role && role != Role::Read) {
        return access::deny(owner, "create a session with the role " + body->role);
    }
    const auto now = call.clock().wall();
    TokenRecord out{
        .grant = {access::session_name(owner.name, random_hex(4)), role, owner.projects},
        .created = now,
        .expires = {now.ms + lifetime}};
    if (role == Role::Deploy) {
        out.grant.kv_prefixes = owner.kv_prefixes;
        out.grant.max_priority = owner.max_priority;
    }
    if (role == Role::Deploy && owner.is_admin())
        out.grant.projects = all_projects(call.member().cluster().view());
    if (role == Role::Deploy && out.grant.projects.empty()) {
        return fail(Errc::Conflict,
                    "the role deploy is for projects, and the cluster has no project yet");
    }
    const auto token = find_access_token(call.member(), owner.name);
    if (token && token->expires.ms != 0) out.expires = std::min(out.expires, token->expires);
    return access::validate(out.grant).transform([&] { return out; });
}

// Removes the sessions that have expired, and the owner's oldest ones if it has too many.
void remove_old_sessions(const Call& call, const std::string& owner) {
    auto tokens = all_access_tokens(call.member());
    std::ranges::sort(tokens, std::greater{}, &TokenRecord::created);
    std::size_t own = 0;
    for (const auto& token : tokens) {
        const auto& name = token.grant.name;
        if (!access::is_session_name(name)) continue;
        if (token.has_expired(call.clock().wall()) ||
            (access::is_session_of(name, owner) && ++own >= kSessionsPerOwner)) {
            write_access_token(call.member(), name, std::nullopt, {},
                               [](const auto& /*written*/) {});
        }
    }
}

// Where a browser reaches this cluster without `shoal ui`; empty if it does not.
std::string public_url(const Call& call) {
    const auto settings = gateway::read_settings(call.member().cluster());
    if (!settings.ui.empty()) {
        return "https://" + settings.ui +
               (settings.https_port == 443 ? "" : ":" + std::to_string(settings.https_port));
    }
    const auto& address = call.node.options().http;
    return address.empty() ? "" : "http://" + address;
}

}  // namespace

std::optional<std::string> LoginCodes::add(const NodeId& node, Login login, Instant now) {
    std::erase_if(logins_, [&](const auto& one) { return one.second.expires <= now; });
    const auto is_own = [&](const auto& one) { return one.second.owner == login.owner; };
    if (std::ranges::count_if(logins_, is_own) >= kCodesPerOwner) return std::nullopt;
    auto code = to_hex(node) + "-" + random_hex(16);
    login.expires = now + kCodeLifetime;
    logins_[code] = std::move(login);
    return code;
}

std::optional<LoginCodes::Login> LoginCodes::take(const std::string& code, Instant now) {
    auto login = logins_.extract(code);
    if (!login || login.mapped().expires <= now) return std::nullopt;
    return std::move(login.mapped());
}

void create_session(const CallOf<api::kCreateSession>& call) {
    const auto record = requested_session(call);
    if (!record) return call.respond(error(record.error()));
    const auto& owner = call.caller.grant.name;
    if (const auto good = check_new_access_token(call.member(), record->grant); !good)
        return call.respond(error(good.error()));
    const auto code = call.features.get<UiFeature>().codes().add(
        call.member().cluster().self(), {*record, owner}, call.clock().now());
    if (!code) {
        return call.respond(http::json_error(429, "overloaded",
                                             "too many links are unused; try again in a minute"));
    }
    call.reply({.code = *code,
                .name = record->grant.name,
                .role = std::string{access::role_name(record->grant.role)},
                .expires = show_time(record->expires),
                .url = public_url(call)});
}

void redeem_code(const CallOf<api::kRedeemCode>& call) {
    const auto body = call.read_body({.is_exact = true, .ignores_unknown = true});
    auto login = body ? call.features.get<UiFeature>().codes().take(body->code, call.clock().now())
                      : std::nullopt;
    if (!login || (!login->owner.empty() && !find_access_token(call.member(), login->owner))) {
        return call.respond(http::json_error(
            401, "unauthorized", "this link has been used, or is older than a minute", "shoal ui"));
    }
    remove_old_sessions(call, login->owner);
    login->session.created = call.clock().wall();
    auto issued = issue_access_token(call.member(), login->session);
    if (!issued) return call.respond(error(Errc::Conflict, issued.error().detail));
    write_access_token(call.member(), login->session.grant.name, std::move(issued->entry), {},
                       [token = std::move(issued->text),
                        reply = call.reply](const OperationResult<WriteReceipt>& written) {
                           if (!written) return reply.respond(error(written.error()));
                           reply({token});
                       });
}

void show_session(const CallOf<api::kShowSession>& call) {
    const access::Grant& grant = call.caller.grant;
    api::SessionRights out{grant.name, std::string{access::role_name(grant.role)}, grant.projects,
                           grant.max_priority};
    const auto token = find_access_token(call.member(), grant.name);
    if (token && token->expires.ms != 0) out.expires = show_time(token->expires);
    call.reply(std::move(out));
}

void end_session(const CallOf<api::kEndSession>& call) {
    const auto& name = call.caller.grant.name;
    if (!access::is_session_name(name))
        return call.respond(error(Errc::Conflict, "the caller is not a session of the web page"));
    write_access_token(call.member(), name, std::nullopt, {},
                       call.reply.after_write({.name = name}));
}

}  // namespace shoal::host::ui
