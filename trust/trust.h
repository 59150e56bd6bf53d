// The trust machine of one node: it keeps the member list, changes it on request, and redeems join
// tokens. It is pure, like the other machines of the agent.
#pragma once

#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/random.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "trust/exchange.h"
#include "trust/member_list.h"
#include "trust/record_writer.h"
#include "trust/tickets.h"
#include "trust/types.h"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace shoal::trust {

// How long a seed waits for the maker of a token with limited uses.
inline constexpr Duration kMakerTimeout = std::chrono::seconds{5};

class Trust {
public:
    // `rows`: what the journal holds of Table::Meta. `signer` must outlive the machine.
    Trust(NodeId self, Random random, const Signer& signer, const Snapshot& rows);
    ~Trust();

    // The parts hold references to the list.
    Trust(const Trust&) = delete;
    Trust(Trust&&) = delete;
    Trust& operator=(const Trust&) = delete;
    Trust& operator=(Trust&&) = delete;

    // `now` never runs backwards. `wall` dates records and decides whether a token has expired.
    Effects step(Instant now, WallTime wall, const Input& input);

    [[nodiscard]] Instant wakeup() const;

    [[nodiscard]] const MemberList& list() const { return list_; }

    [[nodiscard]] const Exchange& exchange() const { return exchange_; }

    [[nodiscard]] const TicketBook& tickets() const { return tickets_; }

    // True if the list exists and this node is not a member.
    [[nodiscard]] bool is_excluded() const { return list_.exists() && !list_.is_member(self_); }

    // True if this node may exchange anything other than records with that node: both are members,
    // or there is no list.
    [[nodiscard]] bool trusts(const NodeId& node) const;

private:
    // A request that is answered when the list is on disk.
    struct Pending {
        std::uint64_t request = 0;
        std::optional<NodeId> admits{};
        std::optional<NodeId> seed{};  // the node that has asked; nothing: the driver
        std::uint64_t version = 0;
    };

    // A redemption that waits for the maker of its token.
    struct Forwarded {
        NodeId maker{};
        NodeId node{};
        Instant deadline{};
    };

    // ---- trust.cpp
    void on(Instant now, const Request& request, Effects& out);
    void on(Instant now, const Receive& receive, Effects& out);
    void on(Instant now, const PersistFailed& failed, Effects& out);
    [[nodiscard]] Result<void> sign_epoch(const ClusterId& cluster, Epoch epoch, Effects& out);
    [[nodiscard]] Result<void> remove(const NodeId& node, Effects& out);
    [[nodiscard]] Result<void> recover(const ClusterId& line, Effects& out);
    [[nodiscard]] Result<void> adopt(const std::vector<Signed>& records, Effects& out);
    void take(const std::vector<Signed>& records, Effects& out);
    void list_changed(Effects& out);
    void finish_step(Instant now, Effects& out);

    // ---- redeeming.cpp
    void redeem(Instant now, const Redeem& request, Effects& out);
    void hear(const NodeId& seed, const AdmissionRequest& request, Effects& out);
    void hear(const NodeId& maker, const AdmissionReply& reply, Effects& out);
    [[nodiscard]] Refusal judge(const std::optional<IssuedTicket>& issued,
                                const NodeId& node) const;
    void admit(TokenId token, Pending pending, Effects& out);
    void answer(const Pending& pending, Refusal refusal, Effects& out) const;

    NodeId self_;
    const Signer& signer_;
    WallTime wall_{};
    MemberList list_;
    RecordWriter writer_;
    Exchange exchange_;
    TicketBook tickets_{list_};
    std::vector<Pending> pending_;
    std::map<std::uint64_t, Forwarded> forwarded_;  // by request
};

}  // namespace shoal::trust
