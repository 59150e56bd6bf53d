// The signed records that make up the member list: epochs and admissions.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/signer.h"
#include "node/base/time.h"

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::trust {

// The public part of a join token. It is random, and never zero.
using TokenId = std::uint32_t;

inline constexpr std::size_t kHeadsMax = 64;
inline constexpr std::size_t kEpochNodesMax = 20'000;
inline constexpr std::size_t kRecordBytesMax = std::size_t{512} << 10U;
inline constexpr std::size_t kListBytesMax = std::size_t{8} << 20U;
// Admissions stop earlier than epochs, so that a list with many of them can still revoke a node.
inline constexpr std::size_t kAdmissionBytesMax = std::size_t{6} << 20U;

// A complete list of the members.
struct Epoch {
    std::vector<NodeId> members{};
    std::vector<NodeId> revoked{};
    bool recovers = false;  // It starts a new line, and ends all tokens as a revocation does.

    friend bool operator==(const Epoch&, const Epoch&) = default;
};

auto fields(Is<Epoch> auto& v) {
    return std::tie(v.members, v.revoked, v.recovers);
}

// Adds one node to the epochs that its record names.
struct Admission {
    NodeId node{};
    TokenId token = 0;

    friend bool operator==(const Admission&, const Admission&) = default;
};

auto fields(Is<Admission> auto& v) {
    return std::tie(v.node, v.token);
}

struct Record {
    ClusterId line{};             // The cluster's ID, or a random one after a recovery.
    std::vector<Digest> after{};  // The signer's heads: the epochs that no other epoch names.
    PublicKey by{};
    std::variant<Epoch, Admission> change{};

    friend bool operator==(const Record&, const Record&) = default;
};

auto fields(Is<Record> auto& v) {
    return std::tie(v.line, v.after, v.by, v.change);
}

// Encoded bytes with their signature. They are stored and forwarded as they were signed.
struct Signed {
    Blob body{};
    Signature signature{};

    // An upper bound of the encoded size.
    [[nodiscard]] std::size_t size() const { return body.size() + 80; }

    friend bool operator==(const Signed&, const Signed&) = default;
};

auto fields(Is<Signed> auto& v) {
    return std::tie(v.body, v.signature);
}

// A row of the database.
struct StoredRecord {
    Signed record{};
    WallTime received{};  // by this node's clock

    friend bool operator==(const StoredRecord&, const StoredRecord&) = default;
};

auto fields(Is<StoredRecord> auto& v) {
    return std::tie(v.record, v.received);
}

}  // namespace shoal::trust
