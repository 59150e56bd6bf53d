// Nodes with keys, and the records that they sign.
#pragma once

#include "tests/support/signer.h"
#include "trust/codec.h"
#include "trust/member_list.h"

#include <utility>
#include <variant>
#include <vector>

namespace shoal::trust {

inline constexpr ClusterId kLine{9, 9};
inline constexpr NodeId kAnn{0, 1};
inline constexpr NodeId kBob{0, 2};
inline constexpr NodeId kCid{0, 3};
inline constexpr NodeId kDee{0, 4};
inline constexpr NodeId kEve{0, 5};

using Nodes = std::vector<NodeId>;
using Hashes = std::vector<Digest>;

inline const tests::TestSigner& any_signer() {
    static const tests::TestSigner kSigner{kAnn};
    return kSigner;
}

inline Signed signed_by(const NodeId& author, Hashes after, std::variant<Epoch, Admission> change) {
    return sign_record({.line = kLine, .after = std::move(after), .change = std::move(change)},
                       tests::TestSigner{author});
}

inline Acceptance offer(MemberList& list, const Signed& record, WallTime now = {}) {
    return list.accept(record, now, any_signer());
}

// Ann has listed herself, Bob and Cid.
inline MemberList list_of_three() {
    MemberList list;
    (void)offer(list, signed_by(kAnn, {}, Epoch{Nodes{kAnn, kBob, kCid}}));
    return list;
}

// Ann revokes Cid.
inline Signed revocation_after(const Hashes& after) {
    return signed_by(kAnn, after, Epoch{Nodes{kAnn, kBob}, Nodes(1, kCid)});
}

}  // namespace shoal::trust
