// Entries of the shared map that grant rights, such as `ticket/ID`. Any node can write any entry,
// so these are signed. One is valid if its signer has been a member, is not revoked, and had seen
// every revocation when it signed. A revocation therefore ends all of them, including those that a
// thief has written. The tokens of a node that is merely forgotten stay valid.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/signer.h"
#include "trust/member_list.h"

#include <cstddef>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::trust {

inline constexpr std::size_t kEntryBytesMax = std::size_t{64} << 10U;

// What is signed. The key is part of it, so that an entry cannot be copied to another key.
struct EntryBody {
    std::string key{};
    std::vector<Digest> after{};  // the signer's heads; empty without a member list
    PublicKey by{};
    Blob payload{};

    friend bool operator==(const EntryBody&, const EntryBody&) = default;
};

auto fields(Is<EntryBody> auto& v) {
    return std::tie(v.key, v.after, v.by, v.payload);
}

struct ValidEntry {
    NodeId author{};
    Blob payload{};
    bool is_current = false;  // No epoch has followed it.
};

// Returns the value to write under `key`. It fails if the signer is not a member (Errc::Denied) or
// the payload is too large.
[[nodiscard]] Result<Bytes> sign_entry(const MemberList& list, const std::string& key, Blob payload,
                                       const Signer& signer);

// Fails with Errc::Denied if the entry has ended, and with Errc::Malformed if it never was valid.
// The result depends only on the value and the list, so it can be cached until either changes.
[[nodiscard]] Result<ValidEntry> open_entry(const MemberList& list, const std::string& key,
                                            ByteView value, const Signer& signer);

// Like open_entry(), but without the slow check of the signature. The result must grant nothing.
[[nodiscard]] std::optional<Blob> unverified_payload(const MemberList& list, ByteView value,
                                                     const Signer& signer);

struct EndedEntry {
    Blob payload{};
    WallTime ended{};  // when this node learned of the revocation
};

// Returns nothing unless the entry is correctly signed, and a revocation has ended it. A thief may
// have written it.
[[nodiscard]] std::optional<EndedEntry> open_ended_entry(const MemberList& list,
                                                         const std::string& key, ByteView value,
                                                         const Signer& signer);

}  // namespace shoal::trust
