// Tickets: the cluster's side of join tokens. Each is a signed entry under `ticket/ID`.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "trust/member_list.h"
#include "trust/records.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::trust {

inline constexpr std::string_view kTicketPrefix = "ticket/";
inline constexpr std::size_t kTokenSecretBytes = 32;

struct Ticket {
    Blob secret{};  // kTokenSecretBytes random bytes
    WallTime created{};
    std::optional<WallTime> expires{};
    std::uint32_t uses = 0;   // 0: unlimited
    bool is_default = false;  // the token that `shoal token` prints when it has no flags

    [[nodiscard]] bool is_expired(WallTime now) const { return expires && *expires <= now; }

    friend bool operator==(const Ticket&, const Ticket&) = default;
};

auto fields(Is<Ticket> auto& v) {
    return std::tie(v.secret, v.created, v.expires, v.uses, v.is_default);
}

// Eight hexadecimal digits, and back.
[[nodiscard]] std::string token_name(TokenId token);
[[nodiscard]] std::optional<TokenId> parse_token_name(std::string_view name);

[[nodiscard]] std::string ticket_key(TokenId token);
// Returns nothing for any other key.
[[nodiscard]] std::optional<TokenId> parse_ticket_key(std::string_view key);

// Returns the value to write under ticket_key(token).
[[nodiscard]] Result<Bytes> sign_ticket(const MemberList& list, TokenId token, const Ticket& ticket,
                                        const Signer& signer);

// A ticket that is neither removed nor ended by a revocation. It can be expired or used up.
struct IssuedTicket {
    TokenId token = 0;
    Ticket ticket{};
    NodeId maker{};
    std::size_t used = 0;
    bool is_current = false;  // No epoch has followed it.
};

// The `ticket/` entries of the shared map. They are verified when they are read, because their
// validity changes with the list.
class TicketBook {
public:
    explicit TicketBook(const MemberList& list) : list_(list) {}

    void set(TokenId token, const std::optional<Blob>& value);

    [[nodiscard]] bool has_entry(TokenId token) const { return values_.contains(token); }

    [[nodiscard]] std::optional<IssuedTicket> find(TokenId token, const Signer& signer) const;
    [[nodiscard]] std::vector<IssuedTicket> all(const Signer& signer) const;

private:
    const MemberList& list_;
    std::map<TokenId, Blob> values_;
};

}  // namespace shoal::trust
