#include "node/host/features/ui/sessions.h"

#include "node/api/quantities.h"
#include "node/base/ascii.h"
#include "node/host/core/access_tokens.h"
#include "node/host/features/gateway/stored.h"
#include "node/host/features/ui/feature.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"

#include <algorithm>

namespace shoal::host::ui {
namespace {

using access::Role;
using access::TokenRecord;
using nlohmann::json;

constexpr std::chrono::seconds kCodeLifetime{60};
constexpr std::uint32_t kDefaultSessionMs = 8 * 3'600'000;
constexpr std::size_t kSessionsPerOwner = 32;

std::string random_hex(std::size_t bytes) {
    return hex_encode(Secret::random(bytes).view());
}

// The projects of the cluster, for an administrator who wants the role deploy.
std::vector<std::string> all_projects(const placement::View& view) {
    std::set<std::string> out;
    for (const auto& [name, known] : view.jobs) {
        if (known.spec && !job::project_of(name).empty()) out.emplace(job::project_of(name));
    }
    return {out.begin(), out.end()};
}

// A session has at most the rights and the lifetime of its owner.
Result<TokenRecord> requested_session(const Call& call) {
    const access::Grant& owner = call.caller.grant;
    std::string wrong;
    FieldReader body{call.body, wrong};
    const auto role_text = body.text("role");
    const auto role =
        role_text.empty() ? owner.role : access::parse_role(role_text).value_or(Role::Service);
    if (role == Role::Service) body.refuse("role", "expected admin, deploy or read");
    const auto lifetime =
        body.value("lifetime_ms").is_null() ? kDefaultSessionMs : body.milliseconds("lifetime_ms");
    if (lifetime == 0) body.refuse("lifetime_ms", "expected more than 0");
    body.refuse_unread();
    if (!wrong.empty()) return fail(Errc::Malformed, wrong);
    if (access::is_session_name(owner.name)) return access::deny(owner, "create another session");
    if (!owner.is_admin() && role != owner.role && role != Role::Read) {
        return access::deny(owner, "create a session with the role " + role_text);
    }
    const auto now = call.clock().wall();
    TokenRecord out{
        .grant = {access::session_name(owner.name, random_hex(4)), role, owner.projects},
        .created = now,
        .expires = {now.ms + lifetime}};
    if (role == Role::Deploy) out.grant.kv_prefixes = owner.kv_prefixes;
    if (role == Role::Deploy && owner.is_admin())
        out.grant.projects = all_projects(call.member().cluster().view());
    const auto token = find_access_token(call.member(), owner.name);
    if (token && token->expires.ms != 0) out.expires = std::min(out.expires, token->expires);
    return access::validate(out.grant).map([&] { return out; });
}

// Removes the sessions that have expired, and the owner's oldest ones if it has too many.
void remove_old_sessions(const Call& call) {
    auto tokens = all_access_tokens(call.member());
    std::ranges::sort(tokens, std::greater{}, &TokenRecord::created);
    std::size_t own = 0;
    for (const auto& token : tokens) {
        const auto& name = token.grant.name;
        if (!access::is_session_name(name)) continue;
        if (token.has_expired(call.clock().wall()) ||
            (access::is_session_of(name, call.caller.grant.name) && ++own >= kSessionsPerOwner)) {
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

std::string LoginCodes::add(const NodeId& node, std::string token, Instant now) {
    std::erase_if(logins_, [&](const auto& login) { return login.second.expires <= now; });
    auto code = to_hex(node) + "-" + random_hex(16);
    logins_[code] = {std::move(token), now + kCodeLifetime};
    return code;
}

std::optional<std::string> LoginCodes::take(const std::string& code, Instant now) {
    auto login = logins_.extract(code);
    if (!login || login.mapped().expires <= now) return std::nullopt;
    return std::move(login.mapped().token);
}

void create_session(const Call& call) {
    const auto record = requested_session(call);
    if (!record) return call.respond(error(record.error()));
    const auto& name = record->grant.name;
    remove_old_sessions(call);
    if (const auto good = check_new_access_token(call.member(), name); !good)
        return call.respond(error(good.error()));
    auto issued = issue_access_token(call.member(), *record);
    if (!issued) return call.respond(error(Errc::Conflict, issued.error().detail));
    const json session{
        {"code", call.features.get<UiFeature>().codes().add(call.member().cluster().self(),
                                                            issued->text, call.clock().now())},
        {"name", name},
        {"role", std::string{access::role_name(record->grant.role)}},
        {"expires", show_time(record->expires)},
        {"url", public_url(call)}};
    wipe(issued->text);
    write_access_token(
        call.member(), name, std::move(issued->entry), {},
        [session, respond = call.respond](const OperationResult<WriteReceipt>& written) {
            respond(written ? answer(session) : error(written.error()));
        });
}

void redeem_code(const Call& call) {
    const auto code = call.body.value("code", json{});
    const auto token = code.is_string()
                           ? call.features.get<UiFeature>().codes().take(code, call.clock().now())
                           : std::nullopt;
    if (token) return call.respond(answer({{"token", *token}}));
    call.respond(http::json_error(
        401, "unauthorized", "this link has been used, or is older than a minute", "shoal ui"));
}

void show_session(const Call& call) {
    const access::Grant& grant = call.caller.grant;
    json out{{"name", grant.name},
             {"role", std::string{access::role_name(grant.role)}},
             {"projects", grant.projects}};
    const auto token = find_access_token(call.member(), grant.name);
    if (token && token->expires.ms != 0) out["expires"] = show_time(token->expires);
    call.respond(answer(out));
}

void end_session(const Call& call) {
    const auto& name = call.caller.grant.name;
    if (!access::is_session_name(name))
        return call.respond(error(Errc::Conflict, "the caller is not a session of the web page"));
    write_access_token(call.member(), name, std::nullopt, {}, answering(call, "name", name));
}

}  // namespace shoal::host::ui
