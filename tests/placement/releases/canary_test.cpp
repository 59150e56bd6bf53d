// Which writes start canaries, which slots get one, and how long the executor keeps it on trial.
#include "placement/rules/canary.h"

#include "placement/controllers/release_controller.h"
#include "placement/rules/accept.h"
#include "placement/rules/release_rules.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Generation 1 runs on three replicas, and generation 2 has been written with one canary.
struct CanaryRelease : testing::Test {
    void SetUp() override {
        good = writes(version(1, 1));
        for (std::uint32_t index = 0; index < 3; ++index) {
            shows(claim_of(good, index, 1));
        }
        fresh = writes(version(2, 1));
    }

    static job::Spec version(std::uint64_t number, std::uint32_t canaries) {
        job::Spec out = job(3, number);
        out.template_gen = 0;
        out.hold.canary = canaries;
        return out;
    }

    job::Spec writes(const job::Spec& spec) {
        ++generation;
        job::Spec out = accept_job(view, spec, view.wish("web"), generation);
        view.see(JobChanged{"web", generation, out});
        return out;
    }

    void shows(const Claim& claim) { view.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim}); }

    [[nodiscard]] Claim canary() const {
        Claim out = claim_of(fresh, 0, 2);
        out.canary = out.on_trial = true;
        return out;
    }

    [[nodiscard]] std::optional<Need> need() const {
        Instant again = kNever;
        return canary_need(view, Delays{}, {kSelf, claim_of(good, 0, 1)}, kMorning, again);
    }

    View view{.self = kSelf};
    std::uint64_t generation = 0;
    job::Spec good{};
    job::Spec fresh{};
};

TEST_F(CanaryRelease, NeedsAnOlderVersionToRunBeside) {
    EXPECT_EQ(good.hold.canary, 0U);
    EXPECT_EQ(fresh.hold.canary, 1U);
    EXPECT_EQ(writes(version(1, 1)).hold.canary, 0U);
}

TEST_F(CanaryRelease, IsNeitherPromotedNorRepeatedByTheSameFile) {
    EXPECT_EQ(writes(version(2, 0)).hold.canary, 1U);
    EXPECT_EQ(writes(version(2, 2)).hold.canary, 2U);
    job::Spec promoted = *view.spec("web");
    promoted.hold = {};
    EXPECT_EQ(writes(promoted).template_gen, fresh.template_gen);
    EXPECT_EQ(writes(version(2, 1)).hold.canary, 0U);
}

TEST_F(CanaryRelease, FillsEmptySlotsWithTheLastGoodTemplate) {
    const job::Spec& spec = *view.spec("web");
    EXPECT_TRUE(rollout_rules(view, spec).held);
    EXPECT_EQ(rollout_rules(view, spec).canaries, 1U);
    EXPECT_EQ(held_template(view, spec, 0).container, good.container);
    EXPECT_EQ(held_template(view, spec, 0).hold.canary, 0U);
}

TEST_F(CanaryRelease, PlacesOneCanaryBesideTheOldReplica) {
    EXPECT_TRUE(has_moved(need().value().replaces, kSelf, 1));
    shows(canary());
    EXPECT_FALSE(need().has_value());
    EXPECT_EQ(ready_canaries(view, *view.spec("web")), 1U);
    EXPECT_EQ(canary_weight(*view.spec("web")), 25U);
}

TEST_F(CanaryRelease, KeepsACanaryWhoseVersionHasNotArrivedYet) {
    Claim early = canary();
    ++early.template_gen;
    EXPECT_FALSE(canary_stop_reason(view, early).has_value());
}

TEST_F(CanaryRelease, AppliesTheFailureRatioToTheCanaries) {
    job::Spec tolerant = version(2, 1);
    tolerant.update.max_failure_ratio = job::kRatioOne / 2;
    fresh = writes(tolerant);
    Claim claim = canary();
    claim.stumbled = "exited with status 3";
    shows(claim);
    EXPECT_FALSE(judge_release(view, *view.spec("web")).value().proven);
}

// This node runs the canary of slot 0, and another node runs the old replica.
struct CanaryReplica : testing::Test {
    void SetUp() override {
        fresh.hold.canary = 1;
        fresh.before = job::Before{.container = good.container,
                                   .template_gen = good.template_gen,
                                   .template_hash = good.template_hash};
        (void)node.starts();
        (void)node.meets(kAnn);
        (void)node.learns(fresh, 2);
        (void)node.sees(kAnn, claim_of(good, 0, 1));
        id = node.runs(*node.view().spec("web"), 0, 2);
    }

    [[nodiscard]] Claim said(const Effects& effects) const { return last_claim(effects, id); }

    LoneExecutor node;
    job::Spec good = job(1, 1);
    job::Spec fresh = job(1, 2);
    ContainerId id{};
};

TEST_F(CanaryReplica, StaysOnTrialUntilItIsPromoted) {
    const Claim waiting = said(node.waits(minutes{10}));
    EXPECT_TRUE(waiting.canary && waiting.on_trial && !waiting.watched);
    (void)node.sees(kSelf, waiting);
    fresh.hold = {};
    EXPECT_TRUE(stands(said(node.learns(fresh, 3))));
}

TEST_F(CanaryReplica, StopsWhenAnotherVersionIsWritten) {
    job::Spec third = job(1, 3);
    third.before = fresh.before;
    EXPECT_EQ(said(node.learns(third, 3)).state, ClaimState::Draining);
}

TEST_F(CanaryReplica, GivesWayToANewerCanaryOfItsSlot) {
    Claim other = claim_of(fresh, 0, 3);
    other.canary = other.on_trial = true;
    EXPECT_EQ(said(node.sees(kAnn, other)).state, ClaimState::Draining);
}

TEST_F(CanaryReplica, LetsItsNodeTakeTheOldReplicaToo) {
    const AwardedSlot slot{.index = 0, .epoch = 3, .replaces = Replaces{kAnn, 1}};
    EXPECT_TRUE(has<StartContainer>(node.takes(*node.view().release("web").fallback, {slot})));
}

}  // namespace
}  // namespace shoal::placement
