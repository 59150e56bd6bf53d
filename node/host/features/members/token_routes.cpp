// The routes for join tokens. Without a member list, the only token is the cluster key.
#include "node/api/values.h"
#include "node/host/core/access_tokens.h"
#include "node/host/core/call_backs.h"
#include "node/host/core/node_names.h"
#include "node/host/features/members/feature.h"
#include "node/host/features/members/routes.h"
#include "node/host/router/answers.h"
#include "node/host/router/field_reader.h"
#include "node/host/router/requests.h"
#include "node/platform/sys/lowered_limit.h"
#include "trust/join_token.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

using nlohmann::json;

constexpr std::size_t kJoinTokensMax = 1000;
constexpr std::uint32_t kJoinTokenUsesMax = 10'000;
constexpr const char* kDefaultTokenName = "default";

std::vector<trust::IssuedTicket> all_tickets(const Member& member) {
    return member.cluster().trust().tickets().all(member.sight().signer);
}

std::optional<trust::IssuedTicket> ticket_named(const Member& member, const std::string& name) {
    for (auto& issued : all_tickets(member)) {
        const bool is_default = issued.ticket.is_default && name == kDefaultTokenName;
        if (is_default || trust::token_name(issued.token) == name) return std::move(issued);
    }
    return std::nullopt;
}

json ticket_json(const Member& member, const trust::IssuedTicket& issued) {
    const trust::Ticket& ticket = issued.ticket;
    json out{{"id", trust::token_name(issued.token)},
             {"created", show_time(ticket.created)},
             {"expires", nullptr},
             {"expired", ticket.is_expired(member.clock().wall())},
             {"uses", nullptr},
             {"used", issued.used},
             {"made_on", display_name(member.cluster(), issued.maker)}};
    if (ticket.is_default) out["id"] = kDefaultTokenName;
    if (ticket.expires) out["expires"] = show_time(*ticket.expires);
    if (ticket.uses != 0) out["uses"] = ticket.uses;
    return out;
}

json ticket_secret_json(const Node& node, const trust::IssuedTicket& issued) {
    trust::JoinToken token{.cluster = node.cluster().value(), .id = issued.token};
    std::copy_n(issued.ticket.secret.view().begin(), token.secret.size(), token.secret.begin());
    return {{"token", trust::format_join_token(token)}, {"address", to_string(node.advertised())}};
}

void write_ticket(Member& member, trust::TokenId token, std::optional<Blob> entry,
                  WriteCallback done) {
    const WriteOptions options{};
    member.write({.key = trust::ticket_key(token),
                  .body = std::move(entry),
                  .submission = options.submission,
                  .wall = member.clock().wall()},
                 completing(member.cluster(), options.submission, "join token", std::move(done)));
}

// Removes the expired and ended tokens, and returns whether another token is within the limit.
bool make_room_for_ticket(Member& member) {
    remove_ended_tokens(member, std::string{trust::kTicketPrefix});
    std::size_t kept = 0;
    for (const auto& issued : all_tickets(member)) {
        if (issued.ticket.is_expired(member.clock().wall())) {
            write_ticket(member, issued.token, std::nullopt,
                         [](const OperationResult<WriteReceipt>& /*removed*/) {});
        } else {
            ++kept;
        }
    }
    return kept < lowered_in_tests(kJoinTokensMax);
}

void issue_ticket(const Call& call, trust::Ticket ticket) {
    Member& member = call.member();
    if (!make_room_for_ticket(member)) {
        return call.respond(error(Errc::Conflict, "a cluster has at most 1000 join tokens",
                                  "remove one with shoal token rm ID"));
    }
    const trust::Trust& machine = member.cluster().trust();
    Bytes secret(trust::kTokenSecretBytes);
    fill_random(secret);
    ticket.secret = Blob{std::move(secret)};
    ticket.created = call.clock().wall();
    trust::IssuedTicket issued{.ticket = std::move(ticket), .maker = member.cluster().self()};
    while (issued.token == 0 || issued.token == kSharedKeyTokenId ||
           machine.tickets().has_entry(issued.token)) {
        issued.token = static_cast<trust::TokenId>(random_u64());
    }
    auto entry =
        trust::sign_ticket(machine.list(), issued.token, issued.ticket, member.sight().signer);
    if (!entry) return call.respond(error(entry.error()));
    json out = ticket_secret_json(call.node, issued);
    if (!issued.ticket.is_default) out.update(ticket_json(member, issued));
    write_ticket(member, issued.token, Blob{std::move(*entry)},
                 [respond = call.respond, out](const OperationResult<WriteReceipt>& written) {
                     respond(written ? answer(out) : error(written.error()));
                 });
}

// Nodes that did not see one another can each have made a default token, so this repeats until no
// token has the name.
void remove_tickets(Member& member, trust::TokenId token, const std::string& name,
                    const Respond& respond) {
    write_ticket(member, token, std::nullopt,
                 [&member, token, name, respond](const OperationResult<WriteReceipt>& written) {
                     const auto next = ticket_named(member, name);
                     if (written && next && next->token != token) {
                         return remove_tickets(member, next->token, name, respond);
                     }
                     respond(answer_write(written, "id", name));
                 });
}

std::optional<http::Response> refuse_token_call(const Call& call, bool needs_list) {
    const auto audience = call.node.options().token_to_group ? Audience::Socket : Audience::Owner;
    if (auto refused = refuse_outsider(call, audience)) return refused;
    if (const auto listed = require_listed(call.member()); !listed) return error(listed.error());
    if (!needs_list || call.member().cluster().trust().list().exists()) return std::nullopt;
    return error(Errc::Conflict,
                 "the cluster has no member list, so its only join token is its shared key",
                 "shoal cluster secure");
}

Result<trust::Ticket> requested_ticket(const Call& call) {
    std::string wrong;
    FieldReader body{call.body, wrong};
    trust::Ticket out{.uses = body.number("uses", kJoinTokenUsesMax)};
    if (out.uses == 0 && !body.value("uses").is_null()) body.refuse("uses", "expected at least 1");
    if (const json& given = body.value("lifetime_ms"); !given.is_null()) {
        const auto text = given.is_string() ? given.get<std::string>() : given.dump() + "ms";
        const auto lifetime = api::parse_duration(text, std::chrono::days{3650});
        if (lifetime && lifetime->count() > 0) {
            out.expires = WallTime{call.clock().wall().ms + lifetime->count()};
        } else {
            body.refuse("lifetime_ms", "expected a duration from 1ms to 3650d");
        }
    }
    body.refuse_unread();
    if (!wrong.empty()) return fail(Errc::Malformed, wrong);
    return out;
}

}  // namespace

LimitUses MembersFeature::limits(const Member& member) const {
    const auto limit = lowered_in_tests(kJoinTokensMax);
    // Reading a token verifies its signature, which is too slow for every status request.
    if (stored_token_names(member, std::string{trust::kTicketPrefix}).size() < limit / 2) return {};
    auto tokens = all_tickets(member);
    std::erase_if(tokens,
                  [&](const auto& one) { return one.ticket.is_expired(member.clock().wall()); });
    return {{"the cluster has many join tokens", tokens.size(), limit, "tokens",
             "remove unused ones with 'shoal token rm'"}};
}

// Released clients send a GET, so this route also creates the default token.
void show_join_token(const Call& call) {
    if (auto refused = refuse_token_call(call, false)) return call.respond(std::move(*refused));
    if (!call.member().cluster().trust().list().exists()) {
        return call.respond(answer({{"token", call.node.token().value()},
                                    {"address", to_string(call.node.advertised())}}));
    }
    const auto issued = ticket_named(call.member(), kDefaultTokenName);
    if (!issued) return issue_ticket(call, trust::Ticket{.is_default = true});
    call.respond(answer(ticket_secret_json(call.node, *issued)));
}

void list_join_tokens(const Call& call) {
    if (auto refused = refuse_token_call(call, true)) return call.respond(std::move(*refused));
    auto tickets = all_tickets(call.member());
    std::sort(tickets.begin(), tickets.end(),
              [](const auto& a, const auto& b) { return a.ticket.created < b.ticket.created; });
    auto out = json::array();
    for (const auto& issued : tickets) {
        out.push_back(ticket_json(call.member(), issued));
    }
    call.respond(answer(out));
}

void add_join_token(const Call& call) {
    if (auto refused = refuse_token_call(call, true)) return call.respond(std::move(*refused));
    auto ticket = requested_ticket(call);
    if (!ticket) return call.respond(error(ticket.error()));
    issue_ticket(call, std::move(*ticket));
}

void remove_join_token(const Call& call) {
    if (auto refused = refuse_token_call(call, true)) return call.respond(std::move(*refused));
    const auto issued = ticket_named(call.member(), call.name);
    if (!issued) return call.respond(not_found("there is no such join token", "shoal token ls"));
    remove_tickets(call.member(), issued->token, call.name, call.respond);
}

}  // namespace shoal::host
