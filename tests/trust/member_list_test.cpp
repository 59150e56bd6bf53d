// Which records a list accepts, and which members follow from them.
#include "tests/trust/signers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::trust {
namespace {

using testing::ElementsAre;

TEST(MemberLists, ExcludeNobodyBeforeTheFirstEpoch) {
    MemberList list;
    EXPECT_EQ(list.exclusion_of(kAnn), Exclusion::None);
    EXPECT_EQ(offer(list, revocation_after(list_of_three().heads())), Acceptance::Rejected);
    EXPECT_FALSE(list.exists());
}

TEST(MemberLists, DistinguishRevokedFromLeftOut) {
    MemberList list = list_of_three();
    const Signed record = signed_by(kAnn, list.heads(), Epoch{Nodes(1, kAnn), Nodes(1, kCid)});
    EXPECT_EQ(offer(list, record), Acceptance::Accepted);
    EXPECT_EQ(offer(list, record), Acceptance::Known);
    EXPECT_EQ(list.exclusion_of(kAnn), Exclusion::None);
    EXPECT_EQ(list.exclusion_of(kBob), Exclusion::LeftOut);
    EXPECT_EQ(list.exclusion_of(kCid), Exclusion::Revoked);
}

TEST(MemberLists, ReadmitALeftOutNodeButNoRevokedOne) {
    MemberList list = list_of_three();
    (void)offer(list, signed_by(kAnn, list.heads(), Epoch{Nodes(1, kAnn), Nodes(1, kCid)}));
    (void)offer(list, signed_by(kAnn, list.heads(), Admission{kBob, 1}), {50});
    (void)offer(list, signed_by(kAnn, list.heads(), Admission{kCid, 1}), {50});
    (void)offer(list, signed_by(kBob, list.heads(), Admission{kDee, 2}), {60});
    EXPECT_THAT(list.members(), ElementsAre(kAnn, kBob, kDee));
    EXPECT_EQ(list.history_of(kBob)->first_seen.ms, 0);
    EXPECT_EQ(list.history_of(kDee)->first_seen.ms, 60);
    EXPECT_THAT(list.admitted_with(2), ElementsAre(kDee));
}

TEST(MemberLists, IntersectConcurrentEpochsInAnyOrder) {
    MemberList one = list_of_three();
    MemberList other = one;
    const Signed of_ann = revocation_after(one.heads());
    const Signed of_bob = signed_by(kBob, one.heads(), Epoch{Nodes{kAnn, kBob, kCid, kDee}});
    (void)offer(one, of_ann);
    (void)offer(one, of_bob);
    (void)offer(other, of_bob);
    EXPECT_NE(one.fingerprint(any_signer()), other.fingerprint(any_signer()));
    (void)offer(other, of_ann);
    EXPECT_THAT(one.members(), ElementsAre(kAnn, kBob));
    EXPECT_EQ(one.fingerprint(any_signer()), other.fingerprint(any_signer()));
}

TEST(MemberLists, DropAnAdmissionThatIsConcurrentWithARevocation) {
    MemberList list = list_of_three();
    const Hashes first = list.heads();
    (void)offer(list, revocation_after(first));
    EXPECT_EQ(offer(list, signed_by(kBob, first, Admission{kDee, 1})), Acceptance::Accepted);
    EXPECT_EQ(list.exclusion_of(kDee), Exclusion::LeftOut);
}

TEST(MemberLists, RejectWhatARevokedNodeSigns) {
    MemberList list = list_of_three();
    const Hashes first = list.heads();
    (void)offer(list, revocation_after(first));
    EXPECT_EQ(offer(list, signed_by(kCid, first, Epoch{Nodes(1, kCid), Nodes(1, kAnn)})),
              Acceptance::Rejected);
    EXPECT_EQ(offer(list, signed_by(kCid, list.heads(), Admission{kDee, 1})), Acceptance::Rejected);
}

TEST(MemberLists, RejectUnknownParentsAndOtherLines) {
    MemberList list = list_of_three();
    EXPECT_EQ(offer(list, signed_by(kAnn, Hashes(1), Admission{kDee, 1})), Acceptance::Rejected);
    const Record foreign{.line = {1, 1}, .after = list.heads(), .change = Admission{kDee, 1}};
    EXPECT_EQ(offer(list, sign_record(foreign, any_signer())), Acceptance::Rejected);
}

TEST(MemberLists, FindForgedAndMalformedRecordsInvalid) {
    MemberList list = list_of_three();
    Signed forged = revocation_after(list.heads());
    EXPECT_EQ(
        offer(list, sign(Purpose::Entry, to_bytes(to_text(forged.body.view())), any_signer())),
        Acceptance::Invalid);
    forged.signature = {};
    EXPECT_EQ(offer(list, forged), Acceptance::Invalid);
    EXPECT_EQ(offer(list, Signed{.body = to_blob("x")}), Acceptance::Invalid);
    EXPECT_EQ(offer(list, signed_by(kAnn, list.heads(), Epoch{Nodes(1, kBob)})),
              Acceptance::Invalid);
    EXPECT_EQ(offer(list, signed_by(kAnn, {}, Admission{kDee, 1})), Acceptance::Invalid);
    EXPECT_EQ(list.records().size(), 1U);
}

TEST(MemberLists, LimitTheirHeadsAndCanStillRevoke) {
    MemberList list = list_of_three();
    for (std::uint64_t i = 1; i <= kHeadsMax; ++i) {
        const Signed fork = signed_by(kCid, {}, Epoch{Nodes{kAnn, kBob, kCid, NodeId{7, i}}});
        EXPECT_EQ(offer(list, fork), i < kHeadsMax ? Acceptance::Accepted : Acceptance::Rejected);
    }
    EXPECT_EQ(offer(list, revocation_after(list.heads())), Acceptance::Accepted);
    EXPECT_EQ(list.heads().size(), 1U);
}

}  // namespace
}  // namespace shoal::trust
