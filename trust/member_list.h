// The member list: the records that this node has accepted, and the members that follow from them.
//
// 1. A record is accepted if it is of this list's line, all epochs that it names are accepted, and
//    its signer is a member here and now. An empty list accepts any first epoch.
// 2. A member is a node that no epoch revokes, and that every head lists or has an admission for.
#pragma once

#include "node/base/id.h"
#include "node/base/signer.h"
#include "node/base/standing.h"
#include "node/base/time.h"
#include "trust/records.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace shoal::trust {

enum class Acceptance : std::uint8_t {
    Accepted,
    Known,     // It was accepted before.
    Rejected,  // It fails rule 1, or the list is full. An honest node can send such a record.
    Invalid,   // It is malformed, or its signature is wrong. No honest node sends such a record.
};

class MemberList {
public:
    struct NodeHistory {
        WallTime first_seen{};  // when this node accepted the first record that lists or admits it
        std::optional<std::size_t> admission{};  // the index of the last one in records()
        TokenId token = 0;                       // of that admission
    };

    Acceptance accept(const Signed& record, WallTime now, const Signer& signer);

    // False while the cluster relies on its shared key alone.
    [[nodiscard]] bool exists() const { return !records_.empty(); }

    [[nodiscard]] const ClusterId& line() const { return line_; }

    // Sorted.
    [[nodiscard]] const std::vector<Digest>& heads() const { return heads_; }

    [[nodiscard]] const std::set<NodeId>& members() const { return members_; }

    [[nodiscard]] const std::set<NodeId>& revoked() const { return revoked_; }

    [[nodiscard]] bool is_member(const NodeId& node) const { return members_.contains(node); }

    // Exclusion::None for every node while the list does not exist.
    [[nodiscard]] Exclusion exclusion_of(const NodeId& node) const;

    // Null for a node that no record lists or admits.
    [[nodiscard]] const NodeHistory* history_of(const NodeId& node) const;

    // The nodes that were admitted with a token.
    [[nodiscard]] const std::set<NodeId>& admitted_with(TokenId token) const;

    // True if all these epochs are accepted, and every revocation is among them or their ancestors.
    [[nodiscard]] bool covers_revocations(const std::vector<Digest>& epochs) const;

    // When this node accepted the first revocation that is not among these epochs or their
    // ancestors.
    [[nodiscard]] std::optional<WallTime> first_revocation_after(
        const std::vector<Digest>& epochs) const;

    // In the order of acceptance. An empty list that accepts them in this order equals this one.
    [[nodiscard]] const std::vector<StoredRecord>& records() const { return records_; }

    // The hash of each record, and its index in records().
    [[nodiscard]] const std::map<Digest, std::size_t>& hashes() const { return hashes_; }

    // A hash of the heads and the members.
    [[nodiscard]] Digest fingerprint(const Signer& signer) const;

    [[nodiscard]] std::size_t bytes() const { return bytes_; }

private:
    struct EpochLinks {
        std::vector<Digest> after{};
        bool ends_tokens = false;
    };

    [[nodiscard]] bool may_accept(const Record& record, const NodeId& author) const;
    [[nodiscard]] bool has_room(const Record& record, std::size_t bytes) const;
    // These epochs and their ancestors, as far as they are accepted.
    [[nodiscard]] std::set<Digest> ancestry_of(std::vector<Digest> open) const;
    [[nodiscard]] bool qualifies(const NodeId& node) const;
    void add_epoch(const Digest& hash, const Record& record, WallTime now);
    void add_admission(const Record& record, WallTime now);

    ClusterId line_{};
    std::vector<StoredRecord> records_;
    std::map<Digest, std::size_t> hashes_;
    std::size_t bytes_ = 0;
    std::map<Digest, EpochLinks> epochs_;
    std::vector<Digest> heads_;
    std::map<Digest, std::set<NodeId>> listed_;  // for each head: the listed and admitted nodes
    std::set<NodeId> members_;
    std::set<NodeId> revoked_;
    std::map<NodeId, NodeHistory> histories_;
    std::map<TokenId, std::set<NodeId>> admitted_;
};

}  // namespace shoal::trust
