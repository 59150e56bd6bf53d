// Who is given up without a person's word, and who never is.
#include "node/agent/undertaker.h"

#include "tests/agent/lone.h"
#include "tests/store/lone.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

struct Undertaker : testing::Test {
    // Of three, one is silent, as we have testified, and the other will be soon: then we are the
    // only one to bury anybody.
    Undertaker() {
        (void)lone.starts();
        const tests::TestSigner dead{kNumber};
        const auto word = tests::spoken(
            {.about = author.id(), .incarnation = 1, .boot = 7, .endpoint = at(author.id())}, dead);
        (void)lone.meets(kBob);
        (void)lone.synced(lone.hears(kBob, membership::Message{membership::Gossip{{word}}}));
        (void)lone.synced(lone.hears(kBob, store::Message{author.says("node", std::nullopt)}));
        auto verdict = word;
        const membership::Question question{kBob, 5, author.id(), 1};
        verdict.health = membership::Health::Dead;
        const auto silent_to = [&](const Signer& witness) {
            return membership::sign_vote(question, membership::Reach::Silent, witness);
        };
        verdict.accusation =
            membership::Accusation{kBob, 5, {silent_to(ours), silent_to(tests::TestSigner{kBob})}};
        (void)lone.synced(lone.hears(kBob, membership::Message{membership::Gossip{{verdict}}}));
        (void)lone.waits(minutes{2});
    }

    Standing standing() { return lone.agent().membership().find(author.id())->standing; }

    static constexpr std::uint64_t kNumber = 2;  // of the dead one, as author and as member

    tests::TestSigner ours{1};
    store::Author author{kNumber};
    Lone lone;
};

TEST_F(Undertaker, GivesUpTheDeadAfterAWeek) {
    ASSERT_EQ(standing(), Standing::Dead);
    (void)lone.meets(kBob, membership::Health::Left);
    (void)lone.sleeps(kBuriedAfter - minutes{3});
    EXPECT_EQ(standing(), Standing::Dead);
    (void)lone.sleeps(std::chrono::hours{1});
    EXPECT_EQ(standing(), Standing::Left);
}

TEST_F(Undertaker, GivesUpNobodyWhileItMayBeCutOff) {
    (void)lone.sleeps(kBuriedAfter * 6);
    EXPECT_EQ(standing(), Standing::Dead);
    EXPECT_EQ(lone.agent().membership().find(kBob)->standing, Standing::Unreachable);
}

TEST_F(Undertaker, CountsTheWeekAcrossRestartsButNotAStepOfTheClock) {
    using std::chrono::days;
    (void)lone.meets(kBob, membership::Health::Left);
    lone.sets_wall_ahead(days{100});
    (void)lone.sleeps(days{5});
    lone.boots_again();
    (void)lone.sleeps(days{1});
    lone.sets_wall_ahead(days{101});
    lone.boots_again();
    (void)lone.sleeps(minutes{59});
    EXPECT_EQ(standing(), Standing::Dead) << "it has an hour to return after this node's start";
    (void)lone.sleeps(minutes{1});
    EXPECT_EQ(standing(), Standing::Left);
}

TEST_F(Undertaker, WaitsForAVolumeOnlyUntilItExpires) {
    const auto used = to_text(placement::encode_volume({.used = true, .expires = {60'000}}));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("volume/data/0", used)}));
    (void)lone.meets(kBob, membership::Health::Left);
    (void)lone.sleeps(kBuriedAfter);
    EXPECT_EQ(standing(), Standing::Dead);
    auto renewed = job();
    renewed.container.mounts.push_back({.source = "data", .target = "/data"});
    job::set_ttl(renewed, 90 * 60'000, {60'000});
    (void)lone.submits(renewed);
    lone.sets_wall_ahead(minutes{2});
    (void)lone.sleeps(minutes{60});
    EXPECT_EQ(standing(), Standing::Dead) << "the dead node could not record the renewal";
    (void)lone.sleeps(minutes{30});
    (void)lone.sleeps(minutes{30});
    EXPECT_EQ(standing(), Standing::Left);
}

TEST_F(Undertaker, GivesUpTheLogOfWhoLeftAfterAWeek) {
    store::Author leaver{3};
    const tests::TestSigner& key = leaver.signer();
    const auto told = [&](membership::Health health) {
        const auto word = tests::spoken({.about = leaver.id(),
                                         .incarnation = 1,
                                         .health = health,
                                         .boot = 8,
                                         .endpoint = at(leaver.id())},
                                        key);
        (void)lone.synced(lone.hears(kBob, membership::Message{membership::Gossip{{word}}}));
    };
    told(membership::Health::Alive);
    (void)lone.synced(lone.hears(kBob, store::Message{leaver.says("svc/a", "up")}));
    told(membership::Health::Left);
    (void)lone.meets(kBob, membership::Health::Left);  // Nobody else is left to bury anybody.
    (void)lone.sleeps(kBuriedAfter - minutes{3});
    EXPECT_NE(lone.agent().store().log(leaver.id()), nullptr);
    (void)lone.sleeps(std::chrono::hours{1});
    EXPECT_EQ(lone.agent().store().log(leaver.id()), nullptr);
    const auto graves = lone.agent().store().map().all().size();
    (void)lone.sleeps(std::chrono::hours{2});
    EXPECT_EQ(lone.agent().store().map().all().size(), graves) << "once";
}

TEST_F(Undertaker, LeavesWhoHoldsAVolumeToAPerson) {
    const auto used = to_text(placement::encode_volume({.used = true}));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("volume/data/0", used)}));
    (void)lone.meets(kBob, membership::Health::Left);
    (void)lone.sleeps(kBuriedAfter * 2);
    EXPECT_EQ(standing(), Standing::Dead);
}

TEST_F(Undertaker, WaitsForANodeWithTheAnonymousVolumeOfAService) {
    auto service = job();
    service.container.mounts.push_back({.source = "data", .target = "/data", .implied = true});
    (void)lone.submits(service);
    const auto used = to_text(placement::encode_volume({.used = true, .job = service.name}));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("volume/data/0", used)}));
    (void)lone.meets(kBob, membership::Health::Left);
    (void)lone.sleeps(kBuriedAfter * 2);
    EXPECT_EQ(standing(), Standing::Dead);
}

TEST_F(Undertaker, WaitsForNobodyWithTheAnonymousVolumeOfADeletedJob) {
    const auto used = to_text(placement::encode_volume({.used = true, .job = "web"}));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("volume/data/0", used)}));
    (void)lone.meets(kBob, membership::Health::Left);
    (void)lone.sleeps(kBuriedAfter * 2);
    EXPECT_EQ(standing(), Standing::Left);
    EXPECT_TRUE(lone.view().volumes.empty());
}

TEST_F(Undertaker, KeepsWhatTheDeadHadDoneForGood) {
    auto once = job();
    once.restart = job::RestartPolicy::OnFailure;
    const placement::Claim done{.slot = {"web", 0},
                                .epoch = 9,
                                .template_gen = 1,
                                .template_hash = job::template_hash(once.container),
                                .state = placement::ClaimState::Complete};
    const auto claim = to_text(placement::encode_claim(done));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("alloc/web/0/9", claim)}));
    const auto facts = to_text(placement::encode_facts({.name = "dead"}));
    (void)lone.synced(lone.hears(kBob, store::Message{author.says("node/self", facts)}));
    EXPECT_FALSE(has<StartContainer>(lone.submits(once)));
    // Nobody else is left: who has a slot to fill fills it within the same step.
    (void)lone.meets(kBob, membership::Health::Left);
    const auto buried = lone.sleeps(kBuriedAfter * 2);
    ASSERT_EQ(standing(), Standing::Left);
    ASSERT_EQ(lone.agent().store().log(author.id()), nullptr);
    EXPECT_FALSE(has<StartContainer>(buried));
    EXPECT_FALSE(has<StartContainer>(lone.waits(minutes{2})));
    lone.boots_again();
    EXPECT_FALSE(has<StartContainer>(lone.waits(minutes{5}))) << "nor does a restart forget it";
    ASSERT_EQ(lone.view().claims_of({"web", 0}).size(), 1U);
    EXPECT_EQ(lone.view().claims_of({"web", 0})[0].claim.state, placement::ClaimState::Complete);
}

}  // namespace
}  // namespace shoal::agent
