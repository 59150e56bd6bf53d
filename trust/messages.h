// The messages that spread the member list and redeem join tokens. All travel on streams.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/signer.h"
#include "trust/records.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::trust {

// A receiver with another fingerprint answers with its Inventory.
struct Summary {
    Digest fingerprint{};
    bool confirm = false;  // A receiver with the same fingerprint answers with its Summary.

    friend bool operator==(const Summary&, const Summary&) = default;
};

auto fields(Is<Summary> auto& v) {
    return std::tie(v.fingerprint, v.confirm);
}

// The receiver answers with the Records that the sender lacks, and with its own Inventory.
struct Inventory {
    Digest fingerprint{};
    ClusterId line{};
    std::vector<std::uint64_t> records{};  // the first 8 bytes of each hash
    bool is_reply = false;

    friend bool operator==(const Inventory&, const Inventory&) = default;
};

auto fields(Is<Inventory> auto& v) {
    return std::tie(v.fingerprint, v.line, v.records, v.is_reply);
}

struct Records {
    std::vector<Signed> records{};  // in the order in which the sender accepted them

    friend bool operator==(const Records&, const Records&) = default;
};

auto fields(Is<Records> auto& v) {
    return std::tie(v.records);
}

// A seed asks the maker of a token with limited uses to admit a node.
struct AdmissionRequest {
    std::uint64_t request = 0;
    TokenId token = 0;
    NodeId node{};

    friend bool operator==(const AdmissionRequest&, const AdmissionRequest&) = default;
};

auto fields(Is<AdmissionRequest> auto& v) {
    return std::tie(v.request, v.token, v.node);
}

// Why a token admits no node.
enum class Refusal : std::uint8_t {
    None = 0,
    NotMember = 1,
    UnknownToken = 2,
    Expired = 3,
    UsedUp = 4,
    Revoked = 5,
    Unavailable = 6,
    NotStored = 7,
};

[[nodiscard]] constexpr bool valid(Refusal refusal) {
    return refusal <= Refusal::NotStored;
}

struct AdmissionReply {
    std::uint64_t request = 0;
    Refusal refusal = Refusal::None;
    std::optional<Signed> admission{};

    friend bool operator==(const AdmissionReply&, const AdmissionReply&) = default;
};

auto fields(Is<AdmissionReply> auto& v) {
    return std::tie(v.request, v.refusal, v.admission);
}

using Message = std::variant<Summary, Inventory, Records, AdmissionRequest, AdmissionReply>;

// What a seed sends to the holder of a join token, on a connection of its own.
struct JoinReply {
    std::string refusal{};    // empty: the node is admitted
    bool may_retry = false;   // The refusal is temporary.
    bool is_revoked = false;  // The node needs a new key.
    Blob cluster_key{};
    std::vector<Signed> records{};  // the whole list
    bool is_unreachable = false;    // The seed has called the node back in vain.

    friend bool operator==(const JoinReply&, const JoinReply&) = default;
};

auto fields(Is<JoinReply> auto& v) {
    return std::tie(v.refusal, v.may_retry, v.is_revoked, v.cluster_key, v.records,
                    v.is_unreachable);
}

inline constexpr std::size_t kJoinReplyBytesMax = kListBytesMax + 4096;

}  // namespace shoal::trust
