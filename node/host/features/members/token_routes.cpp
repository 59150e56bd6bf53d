// The routes for join tokens. Without a member list, the only token is the cluster key.
#include "node/host/core/access_tokens.h"
#include "node/host/core/call_backs.h"
#include "node/host/core/node_names.h"
#include "node/host/features/members/feature.h"
#include "node/host/features/members/routes.h"
#include "node/host/router/answers.h"
#include "node/host/router/requests.h"
#include "node/platform/sys/lowered_limit.h"
#include "trust/codec.h"
#include "trust/join_token.h"
#include "trust/signed_entry.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace shoal::host {
namespace {

constexpr std::size_t kJoinTokensMax = 1000;
constexpr const char* kDefaultTokenName = "default";
constexpr std::int64_t kTokenLifetimeMs = 86'400'000;
constexpr std::int64_t kDefaultTokenReuseMs = 3'600'000;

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

api::JoinToken describe_ticket(const Member& member, const trust::IssuedTicket& issued) {
    const trust::Ticket& ticket = issued.ticket;
    return {.id = ticket.is_default ? kDefaultTokenName : trust::token_name(issued.token),
            .created = show_time(ticket.created),
            .expires = ticket.expires ? show_time(*ticket.expires) : "",
            .expired = ticket.is_expired(member.clock().wall()),
            .uses = ticket.uses == 0 ? std::nullopt : std::optional{ticket.uses},
            .used = issued.used,
            .made_on = display_name(member.cluster(), issued.maker)};
}

api::JoinSecret ticket_secret(const Node& node, const trust::IssuedTicket& issued) {
    trust::JoinToken token{.cluster = node.cluster().value(), .id = issued.token};
    std::copy_n(issued.ticket.secret.view().begin(), token.secret.size(), token.secret.begin());
    return {trust::format_join_token(token), to_string(node.advertised())};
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

void issue_ticket(const Call& call, trust::Ticket ticket,
                  const std::function<void(const api::AddedJoinToken&)>& reply) {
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
    const api::AddedJoinToken out{describe_ticket(member, issued),
                                  ticket_secret(call.node, issued)};
    write_ticket(
        member, issued.token, Blob{std::move(*entry)},
        [respond = call.respond, reply, out](const OperationResult<WriteReceipt>& written) {
            if (!written) return respond(error(written.error()));
            reply(out);
        });
}

// There can be several default tokens, so this repeats until no token has the name.
void remove_tickets(Member& member, trust::TokenId token, const std::string& name,
                    const WriteCallback& done) {
    write_ticket(member, token, std::nullopt,
                 [&member, token, name, done](const OperationResult<WriteReceipt>& written) {
                     const auto next = ticket_named(member, name);
                     if (written && next && next->token != token) {
                         return remove_tickets(member, next->token, name, done);
                     }
                     done(written);
                 });
}

std::optional<http::Response> refuse_token_call(const Call& call, const api::Operation& operation,
                                                bool needs_list = true) {
    const auto audience = call.node.options().token_to_group ? Audience::Socket : Audience::Owner;
    if (auto refused = refuse_outsider(call, operation, audience)) return refused;
    if (const auto listed = require_listed(call.member()); !listed) return error(listed.error());
    if (!needs_list || call.member().cluster().trust().list().exists()) return std::nullopt;
    return error(Errc::Conflict,
                 "the cluster has no member list, so its only join token is its shared key",
                 "shoal cluster secure");
}

Result<trust::Ticket> requested_ticket(const CallOf<api::kAddJoinToken>& call) {
    const auto body = call.read_body();
    if (!body) return fail(body.error());
    if (body->uses == 0U) return fail(Errc::Malformed, "uses: expected at least 1");
    if (body->lifetime_ms == 0) {
        return fail(Errc::Malformed, std::string{"lifetime_ms: "} + api::kExpectedTokenLifetime);
    }
    const WallTime end{call.clock().wall().ms + body->lifetime_ms.value_or(kTokenLifetimeMs)};
    return trust::Ticket{.expires = end, .uses = body->uses.value_or(0)};
}

bool is_fresh_default(const trust::IssuedTicket& issued, WallTime now) {
    const trust::Ticket& ticket = issued.ticket;
    return ticket.is_default && issued.is_current && ticket.expires &&
           ticket.expires->ms - now.ms > kTokenLifetimeMs - kDefaultTokenReuseMs;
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

// Only earlier releases have made tokens that never expire.
api::Warnings join_token_warnings(const Member& member) {
    const trust::MemberList& list = member.cluster().trust().list();
    if (member.peers().trust().is_excluded() || member.peers().joining()) return {};
    if (!list.exists()) {
        return {{"shared-key",
                 "the cluster has a shared key, so its join token never ends, and a forgotten "
                 "node can return; run 'sudo shoal cluster secure'"}};
    }
    const std::string prefix{trust::kTicketPrefix};
    for (const auto& name : stored_token_names(member, prefix)) {
        const Blob& entry = member.cluster().store().find(prefix + name)->body;
        const auto payload = trust::unverified_payload(list, entry.view(), member.signer());
        const auto ticket = trust::decode_ticket(payload.value_or(Blob{}).view());
        if (!ticket || ticket->expires) continue;
        return {{"join-token",
                 "a join token never expires, and gives every right; 'sudo shoal token ls' shows "
                 "it, and 'sudo shoal token rm ID' ends it"}};
    }
    return {};
}

// Released clients send a GET, so this route also creates the default token.
void show_join_token(const CallOf<api::kShowJoinToken>& call) {
    if (auto refused = refuse_token_call(call, api::kShowJoinToken, false))
        return call.respond(std::move(*refused));
    if (!call.member().cluster().trust().list().exists()) {
        return call.reply({call.node.token().value(), to_string(call.node.advertised())});
    }
    const WallTime now = call.clock().wall();
    for (const auto& issued : all_tickets(call.member())) {
        if (is_fresh_default(issued, now)) return call.reply(ticket_secret(call.node, issued));
    }
    issue_ticket(call, {.expires = WallTime{now.ms + kTokenLifetimeMs}, .is_default = true},
                 [reply = call.reply](const api::AddedJoinToken& added) { reply(added.secret); });
}

void list_join_tokens(const CallOf<api::kListJoinTokens>& call) {
    if (auto refused = refuse_token_call(call, api::kListJoinTokens))
        return call.respond(std::move(*refused));
    auto tickets = all_tickets(call.member());
    std::sort(tickets.begin(), tickets.end(),
              [](const auto& a, const auto& b) { return a.ticket.created < b.ticket.created; });
    std::vector<api::JoinToken> out;
    out.reserve(tickets.size());
    for (const auto& issued : tickets) {
        out.push_back(describe_ticket(call.member(), issued));
    }
    call.reply(std::move(out));
}

void add_join_token(const CallOf<api::kAddJoinToken>& call) {
    if (auto refused = refuse_token_call(call, api::kAddJoinToken))
        return call.respond(std::move(*refused));
    auto ticket = requested_ticket(call);
    if (!ticket) return call.respond(error(ticket.error()));
    issue_ticket(call, std::move(*ticket), call.reply);
}

void remove_join_token(const CallOf<api::kRemoveJoinToken>& call) {
    if (auto refused = refuse_token_call(call, api::kRemoveJoinToken))
        return call.respond(std::move(*refused));
    const auto issued = ticket_named(call.member(), call.name);
    if (!issued) return call.respond(not_found("there is no such join token", "shoal token ls"));
    remove_tickets(call.member(), issued->token, call.name,
                   call.reply.after_write({.id = call.name}));
}

}  // namespace shoal::host
