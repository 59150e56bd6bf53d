#include "trust/signed_entry.h"

#include "node/base/mutant.h"
#include "trust/codec.h"

#include <utility>

namespace shoal::trust {
namespace {

Result<EntryBody> verified_entry(const std::string& key, ByteView value, const Signer& signer) {
    const auto outer = decode_signed(value);
    if (!outer) return fail(Errc::Malformed, "the entry is not signed");
    auto entry = decode_entry(outer->body.view());
    if (!entry || entry->key != key || !verify(Purpose::Entry, *outer, entry->by, signer)) {
        return fail(Errc::Malformed, "the signature of the entry is invalid");
    }
    return entry;
}

Result<EntryBody> unverified_entry(ByteView value) {
    const auto outer = decode_signed(value);
    if (!outer) return fail(outer.error());
    return decode_entry(outer->body.view());
}

Result<ValidEntry> unless_ended(const MemberList& list, EntryBody entry, const Signer& signer) {
    const NodeId author = signer.id_of(entry.by);
    if (list.exists() && (list.history_of(author) == nullptr || list.revoked().contains(author))) {
        return fail(Errc::Denied, "the node that signed the entry is not a member");
    }
    if (!list.covers_revocations(entry.after) && !SHOAL_MUTANT(TokenOutlivesEpoch)) {
        return fail(Errc::Denied, "the entry was signed without knowledge of every revocation");
    }
    return ValidEntry{author, std::move(entry.payload), entry.after == list.heads()};
}

}  // namespace

Result<Bytes> sign_entry(const MemberList& list, const std::string& key, Blob payload,
                         const Signer& signer) {
    if (list.exclusion_of(signer.id_of(signer.public_key())) != Exclusion::None) {
        return fail(Errc::Denied, "this node is not a member of the cluster; use another node");
    }
    Bytes body = encode_entry({key, list.heads(), signer.public_key(), std::move(payload)});
    if (body.size() > kEntryBytesMax) {
        return fail(Errc::TooLarge, "a signed entry can have at most 64 KiB");
    }
    return encode_signed(sign(Purpose::Entry, std::move(body), signer));
}

Result<ValidEntry> open_entry(const MemberList& list, const std::string& key, ByteView value,
                              const Signer& signer) {
    auto entry = verified_entry(key, value, signer);
    if (!entry) return fail(entry.error());
    return unless_ended(list, std::move(*entry), signer);
}

std::optional<Blob> unverified_payload(const MemberList& list, ByteView value,
                                       const Signer& signer) {
    auto entry = unverified_entry(value);
    if (!entry) return std::nullopt;
    auto valid = unless_ended(list, std::move(*entry), signer);
    if (!valid) return std::nullopt;
    return std::move(valid->payload);
}

std::optional<EndedEntry> open_ended_entry(const MemberList& list, const std::string& key,
                                           ByteView value, const Signer& signer) {
    auto entry = unverified_entry(value);
    if (!entry) return std::nullopt;
    const auto ended = list.first_revocation_after(entry->after);
    if (!ended || !verified_entry(key, value, signer)) return std::nullopt;
    return EndedEntry{std::move(entry->payload), *ended};
}

}  // namespace shoal::trust
