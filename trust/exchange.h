// Spreads the records of the member list, and detects members whose list stays different.
//
// The signer of a record sends it to all present peers. A node that accepts a record sends its
// fingerprint to a few peers, and every node sends it to one peer in each round. Two nodes with
// different fingerprints exchange the records that either lacks, whether they are members or not.
#pragma once

#include "node/base/id.h"
#include "node/base/random.h"
#include "node/base/time.h"
#include "trust/member_list.h"
#include "trust/types.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace shoal::trust {

inline constexpr Duration kExchangeEvery = std::chrono::seconds{10};
inline constexpr Duration kDisputeAfter = std::chrono::seconds{20};

class Exchange {
public:
    Exchange(const MemberList& list, Random random) : list_(list), random_(random) {}

    // ---- Queries, also for the handshake of a stream

    [[nodiscard]] const Digest& fingerprint() const { return fingerprint_; }

    [[nodiscard]] Inventory inventory() const;

    // The records that a peer lacks, in messages of at most 1 MiB. An empty inventory gets all.
    [[nodiscard]] std::vector<Records> missing(const Inventory& theirs) const;

    // True if the peer has shown the current fingerprint.
    [[nodiscard]] bool agrees(const NodeId& peer) const { return agreeing_.contains(peer); }

    // The members whose list has differed for kDisputeAfter, although neither list has changed.
    [[nodiscard]] std::vector<NodeId> disputes() const;

    [[nodiscard]] Instant wakeup() const;

    // ---- Changes of the list

    void list_changed(const Digest& fingerprint);
    // Sends the record with that index to all present peers.
    void announce(std::size_t index, bool confirm, Effects& out) const;
    // Sends the fingerprint to that many random peers.
    void gossip(std::size_t peers, Effects& out);

    // Keeps a record from all peers until it is among the first `durable` records.
    void withhold(std::size_t index) { withheld_.insert(index); }

    void release(std::size_t durable, Effects& out);

    void list_replaced() { withheld_.clear(); }

    // ---- Inputs

    void tick(Instant now, Effects& out);
    void peer_changed(const PeerChanged& changed, Effects& out);
    void compare(Instant now, const NodeId& peer, const Digest& theirs);
    void dropped(Instant now, const Dropped& dropped, Effects& out);
    void hear(Instant now, const Receive& from, const Summary& summary, Effects& out);
    void hear(Instant now, const Receive& from, const Inventory& theirs, Effects& out);

private:
    struct Difference {
        Digest fingerprint{};
        Instant first{};
        Instant last{};
    };

    enum class Trigger : std::uint8_t { Dropped, Summary, Inventory };

    [[nodiscard]] bool may_answer(Instant now, const NodeId& peer, Trigger trigger);

    const MemberList& list_;
    Random random_;
    Digest fingerprint_{};
    std::set<std::size_t> withheld_;
    std::set<NodeId> present_;
    std::set<NodeId> agreeing_;
    std::map<NodeId, Difference> differing_;
    Instant round_at_{};
    std::set<std::pair<NodeId, Trigger>> answered_;  // in the current second
    Instant answered_until_{};
};

}  // namespace shoal::trust
