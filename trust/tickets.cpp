#include "trust/tickets.h"

#include "trust/codec.h"
#include "trust/signed_entry.h"

#include <charconv>
#include <utility>

namespace shoal::trust {

std::string token_name(TokenId token) {
    return to_short(NodeId{std::uint64_t{token} << 32U, 0});
}

std::optional<TokenId> parse_token_name(std::string_view name) {
    TokenId token = 0;
    (void)std::from_chars(name.data(), name.data() + name.size(), token, 16);
    if (token == 0 || token_name(token) != name) return std::nullopt;
    return token;
}

std::string ticket_key(TokenId token) {
    return std::string{kTicketPrefix} + token_name(token);
}

std::optional<TokenId> parse_ticket_key(std::string_view key) {
    if (!key.starts_with(kTicketPrefix)) return std::nullopt;
    return parse_token_name(key.substr(kTicketPrefix.size()));
}

Result<Bytes> sign_ticket(const MemberList& list, TokenId token, const Ticket& ticket,
                          const Signer& signer) {
    if (!list.exists()) {
        return fail(Errc::Refused,
                    "the cluster has no member list; run `shoal cluster secure` first");
    }
    if (token == 0 || ticket.secret.size() != kTokenSecretBytes) {
        return fail(Errc::Malformed, "a join token needs an ID and a secret of 32 bytes");
    }
    return sign_entry(list, ticket_key(token), Blob{encode_ticket(ticket)}, signer);
}

void TicketBook::set(TokenId token, const std::optional<Blob>& value) {
    if (value) {
        values_.insert_or_assign(token, *value);
    } else {
        values_.erase(token);
    }
}

std::optional<IssuedTicket> TicketBook::find(TokenId token, const Signer& signer) const {
    const auto value = values_.find(token);
    if (value == values_.end() || !list_.exists()) return std::nullopt;
    const auto entry = open_entry(list_, ticket_key(token), value->second.view(), signer);
    if (!entry) return std::nullopt;
    auto ticket = decode_ticket(entry->payload.view());
    if (!ticket || ticket->secret.size() != kTokenSecretBytes) return std::nullopt;
    return IssuedTicket{token, std::move(*ticket), entry->author, list_.admitted_with(token).size(),
                        entry->is_current};
}

std::vector<IssuedTicket> TicketBook::all(const Signer& signer) const {
    std::vector<IssuedTicket> out;
    for (const auto& [token, value] : values_) {
        if (auto issued = find(token, signer)) out.push_back(std::move(*issued));
    }
    return out;
}

}  // namespace shoal::trust
