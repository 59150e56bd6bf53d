// How long a signed entry is valid.
#include "trust/signed_entry.h"

#include "tests/trust/signers.h"

#include <gtest/gtest.h>

namespace shoal::trust {
namespace {

Bytes entry_by(const NodeId& author, const MemberList& list) {
    return sign_entry(list, "access/ci", to_blob("deploy"), tests::TestSigner{author}).value();
}

Result<ValidEntry> opened(const MemberList& list, const Bytes& value) {
    return open_entry(list, "access/ci", value, any_signer());
}

TEST(SignedEntries, AreValidOnlyUnderTheirKeyAndUnchanged) {
    const MemberList list = list_of_three();
    Bytes value = entry_by(kBob, list);
    EXPECT_EQ(opened(list, value).value().author, kBob);
    EXPECT_EQ(opened(list, value).value().payload, to_blob("deploy"));
    EXPECT_FALSE(open_entry(list, "access/admin", value, any_signer()).has_value());
    value.back() = 1;
    EXPECT_FALSE(opened(list, value).has_value());
}

TEST(SignedEntries, OutlastTheFirstEpochButNoRevocation) {
    const Bytes early = entry_by(kBob, MemberList{});
    EXPECT_TRUE(opened(MemberList{}, early).has_value());
    MemberList list = list_of_three();
    EXPECT_TRUE(opened(list, early).has_value());
    const Bytes later = entry_by(kBob, list);
    (void)offer(list, revocation_after(list.heads()));
    EXPECT_FALSE(opened(list, early).has_value());
    EXPECT_FALSE(opened(list, later).has_value());
    EXPECT_TRUE(opened(list, entry_by(kBob, list)).has_value());
}

TEST(SignedEntries, HaveEndedSinceTheFirstRevocationAfterThem) {
    MemberList list = list_of_three();
    const Bytes value = entry_by(kBob, list);
    EXPECT_FALSE(open_ended_entry(list, "access/ci", value, any_signer()).has_value());
    (void)offer(list, revocation_after(list.heads()), {50});
    (void)offer(list, revocation_after(list.heads()), {60});
    EXPECT_EQ(open_ended_entry(list, "access/ci", value, any_signer()).value().ended.ms, 50);
    EXPECT_FALSE(open_ended_entry(list, "access/admin", value, any_signer()).has_value());
}

TEST(SignedEntries, EndWithARecovery) {
    MemberList list;
    (void)offer(list, signed_by(kAnn, {}, Epoch{.members = Nodes(1, kAnn), .recovers = true}));
    EXPECT_FALSE(opened(list, entry_by(kAnn, MemberList{})).has_value());
    EXPECT_FALSE(opened(list, entry_by(kAnn, list_of_three())).has_value());
    EXPECT_TRUE(opened(list, entry_by(kAnn, list)).has_value());
}

TEST(SignedEntries, OfARevokedNodeAreInvalidEvenIfTheyNameTheRevocation) {
    MemberList list = list_of_three();
    (void)offer(list, revocation_after(list.heads()));
    const tests::TestSigner thief{kCid};
    EXPECT_FALSE(sign_entry(list, "access/ci", {}, thief).has_value());
    const Bytes body = encode_entry({"access/ci", list.heads(), thief.public_key(), {}});
    EXPECT_FALSE(opened(list, encode_signed(sign(Purpose::Entry, body, thief))).has_value());
}

TEST(SignedEntries, HaveALimitedSize) {
    const Blob large{Bytes(kEntryBytesMax)};
    EXPECT_FALSE(sign_entry(MemberList{}, "access/ci", large, any_signer()).has_value());
}

TEST(SignedEntries, CanBeCountedWithoutTheirSignatureUntilTheyEnd) {
    MemberList list = list_of_three();
    Bytes value = entry_by(kBob, list);
    value.back() = 1;
    EXPECT_EQ(unverified_payload(list, value, any_signer()), to_blob("deploy"));
    (void)offer(list, revocation_after(list.heads()));
    EXPECT_FALSE(unverified_payload(list, value, any_signer()).has_value());
    EXPECT_FALSE(open_ended_entry(list, "access/ci", value, any_signer()).has_value());
}

}  // namespace
}  // namespace shoal::trust
