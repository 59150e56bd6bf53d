// The signature of a delta replaces the digest of the whole log, but only where that is safe.
#include "tests/store/lone.h"

#include <gtest/gtest.h>

namespace shoal::store {
namespace {

struct SignedDeltas : testing::Test {
    SignedDeltas() { EXPECT_EQ(apply(author.says("a", "1")), OriginLog::Applied::Done); }

    static Delta signed_change(Author& by, const std::string& key) {
        const Digest base = by.head().content;
        Delta delta = by.says(key, "2");
        delta.signature = by.signer().sign(signed_part(base, delta));
        return delta;
    }

    OriginLog::Applied apply(const Delta& delta) {
        return log.apply(delta, author.signer(), changes);
    }

    Author author{2};
    OriginLog log;
    std::vector<OriginLog::Change> changes;
};

TEST_F(SignedDeltas, CannotBeAlteredOnTheirWay) {
    const Delta good = signed_change(author, "b");
    std::vector<Delta> bad(5, good);
    bad[0].records[0].value = to_blob("3");
    bad[1].records.clear();
    bad[2].reset = true;
    bad[3].head.signature = {};
    const TestSigner stranger{3};
    bad[4].head.key = stranger.public_key();
    bad[4].signature = stranger.sign(signed_part(log.head().content, bad[4]));
    for (const Delta& delta : bad) {
        EXPECT_NE(apply(delta), OriginLog::Applied::Done);
    }
    EXPECT_EQ(apply(good), OriginLog::Applied::Done);
}

TEST_F(SignedDeltas, DoNotHideThatTheOriginHasLostItsDisk) {
    Author restored{2};
    (void)restored.says("other", "1");
    EXPECT_EQ(apply(signed_change(restored, "b")), OriginLog::Applied::Diverged);
}

TEST_F(SignedDeltas, AreSentForLargeLogs) {
    Lone lone;
    lone.starts();
    lone.meets(author.id());
    const auto sent = [&](const char* value) {
        return tests::messages<Delta, Send>(lone.publishes("a", value)).at(0);
    };
    EXPECT_FALSE(sent("1").signature);
    Publish many;
    for (int number = 0; number < 1000; ++number) {
        many.facts.push_back({std::to_string(number), to_blob("x")});
    }
    (void)lone.synced(lone.step(many));
    const Digest base = lone.store().own_log().head().content;
    const Delta delta = sent("2");
    EXPECT_EQ(delta.signature, lone.signer().sign(signed_part(base, delta)));
}

TEST_F(SignedDeltas, LeaveACopyOfTheLogUnchanged) {
    const OriginLog copy = log;
    EXPECT_EQ(apply(signed_change(author, "a")), OriginLog::Applied::Done);
    EXPECT_EQ(text_of(&copy, "a"), "1");
}

TEST_F(SignedDeltas, LeadToOneSharedStateInAPool) {
    OriginLog::Pool pool;
    OriginLog other = log;
    for (const char* key : {"b", "c"}) {
        const Delta delta = signed_change(author, key);
        (void)log.apply(delta, author.signer(), changes, &pool);
        EXPECT_EQ(text_of(&other, key), std::nullopt);
        (void)other.apply(delta, author.signer(), changes, &pool);
        EXPECT_EQ(changes.size(), 1U);
        EXPECT_EQ(&other.records(), &log.records());
    }
}

}  // namespace
}  // namespace shoal::store
