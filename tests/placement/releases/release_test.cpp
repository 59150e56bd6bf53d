// What a write adds to a job, which template is in force, and how a release is judged.
#include "node/base/level.h"
#include "node/job/route_rules.h"
#include "node/job/sealed.h"
#include "placement/controllers/release_controller.h"
#include "placement/rules/accept.h"
#include "placement/rules/release_rules.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Generation 1 runs on two replicas, and generation 2 has been written.
struct Releases : testing::Test {
    void SetUp() override {
        good = writes(version(1));
        shows(claim_of(good, 0, 1));
        shows(claim_of(good, 1, 1));
        fresh = writes(version(2));
    }

    [[nodiscard]] job::Spec version(std::uint64_t number) const {
        job::Spec out = job(2, number);
        out.template_gen = 0;
        out.update = update;
        return out;
    }

    job::Spec writes(const job::Spec& spec) {
        ++generation;
        job::Spec out = accept_job(view, spec, view.wish("web"), generation);
        view.see(JobChanged{"web", generation, out});
        return out;
    }

    void shows(const Claim& claim) { view.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim}); }

    void notes(const job::Spec& spec, bool proven) {
        Note note;
        note.verdicts.push_back({.generation = spec.template_gen,
                                 .hash = spec.template_hash,
                                 .sees = 1,
                                 .proven = proven});
        view.see(NoteSeen{kAnn, "web", note});
    }

    void rolls_back() {
        update.failure_action = job::FailureAction::Rollback;
        fresh = writes(version(2));
        notes(fresh, false);
    }

    void stumbles(std::uint32_t index) {
        Claim claim = claim_of(fresh, index, 2, ClaimState::Backoff);
        claim.stumbled = "exited with status 3";
        shows(claim);
    }

    [[nodiscard]] ReleasePhase phase() const { return view.release("web").phase; }

    View view{.self = kSelf};
    job::UpdatePolicy update{.parallelism = 1};
    std::uint64_t generation = 0;
    job::Spec good{};
    job::Spec fresh{};
};

TEST_F(Releases, BeforeIsTheLastGoodTemplateAndNotThePreviousOne) {
    EXPECT_FALSE(good.before.has_value());
    EXPECT_EQ(fresh.before.value().container, good.container);
    const job::Spec third = writes(version(3));
    EXPECT_EQ(third.before.value().template_gen, 1U);
    notes(third, true);
    EXPECT_EQ(writes(version(4)).before.value().template_gen, 3U);
}

TEST_F(Releases, AVerdictAppliesOnlyToItsOwnTemplate) {
    job::Spec other = fresh;
    ++other.template_hash;
    notes(other, false);
    EXPECT_EQ(phase(), ReleasePhase::Unproven);
}

TEST_F(Releases, ARollbackRestoresTheOldGeneration) {
    rolls_back();
    EXPECT_EQ(phase(), ReleasePhase::RolledBack);
    EXPECT_EQ(view.spec("web")->container, good.container);
    EXPECT_FALSE(view.is_outdated(claim_of(good, 0, 1)));
    EXPECT_TRUE(view.is_outdated(claim_of(fresh, 0, 2)));
}

TEST_F(Releases, ARollbackRestoresTheRoutesOfTheLastGoodVersion) {
    update.failure_action = job::FailureAction::Rollback;
    const auto routed = [&](std::uint64_t number, const std::string& host) {
        job::Spec spec = version(number);
        if (!host.empty()) spec.routes.push_back({.host = host, .port = 80});
        job::carry_route_state(spec, view.spec("web"), {static_cast<std::int64_t>(number)});
        return spec;
    };
    good = writes(routed(3, "old.test"));
    notes(good, true);
    (void)writes(routed(4, "new.test"));
    notes(writes(routed(5, "")), false);
    EXPECT_EQ(view.spec("web")->routes, good.routes);
    EXPECT_EQ(view.spec("web")->route_state, good.route_state);
    EXPECT_TRUE(view.routed.contains("web"));
}

TEST_F(Releases, ARollbackKeepsAGuardThatWasAddedApartFromTheRelease) {
    update.failure_action = job::FailureAction::Rollback;
    job::Spec guarded = version(2);
    guarded.routes.push_back({.host = "a.test", .port = 80, .allow = {"10.0.0.0/8"}});
    notes(writes(guarded), false);
    EXPECT_EQ(phase(), ReleasePhase::RolledBack);
    EXPECT_EQ(view.spec("web")->routes, guarded.routes);
}

TEST_F(Releases, ScalingAfterARollbackDoesNotTryAgain) {
    rolls_back();
    job::Spec scaled = *view.spec("web");
    scaled.replicas = 3;
    (void)writes(scaled);
    EXPECT_EQ(view.spec("web")->template_gen, good.template_gen);
    EXPECT_EQ(view.spec("web")->replicas, 3U);
}

TEST_F(Releases, TheSameFileTriesAFailedReleaseAgain) {
    notes(fresh, false);
    EXPECT_EQ(phase(), ReleasePhase::Failed);
    EXPECT_EQ(writes(version(2)).template_gen, 3U);
    EXPECT_EQ(phase(), ReleasePhase::Unproven);
}

TEST_F(Releases, TheOldFileReplacesNothingThatAlreadyRunsIt) {
    EXPECT_EQ(writes(version(1)).template_gen, good.template_gen);
    EXPECT_FALSE(view.is_outdated(claim_of(good, 0, 1)));
}

TEST_F(Releases, AFailedReleaseFillsHolesWithTheLastGoodTemplate) {
    notes(fresh, false);
    const job::Spec& spec = *view.spec("web");
    EXPECT_TRUE(rollout_rules(view, spec).held);
    EXPECT_EQ(held_template(view, spec, 0).container, good.container);
}

TEST_F(Releases, MarkAVolumeEvenIfTheirVersionHasNotArrivedYet) {
    notes(fresh, true);
    VolumeRecord record;
    mark_opened(view, job(2, 3), record);
    EXPECT_EQ(record.opened_by.at("web"), 3U);
    mark_opened(view, fresh, record);
    EXPECT_TRUE(record.opened_by.empty());
}

TEST_F(Releases, AreProvenOnceEveryReplicaHasPassedItsMonitorPeriod) {
    shows(claim_of(fresh, 0, 2));
    Claim last = claim_of(fresh, 1, 2);
    last.watched = true;
    shows(last);
    EXPECT_FALSE(judge_release(view, *view.spec("web")).has_value());
    last.watched = false;
    shows(last);
    EXPECT_TRUE(judge_release(view, *view.spec("web")).value().proven);
}

TEST_F(Releases, FailOnceMoreReplicasStumbleThanTheRatioAllows) {
    update.max_failure_ratio = job::kRatioOne / 2;
    fresh = writes(version(2));
    stumbles(0);
    EXPECT_FALSE(judge_release(view, *view.spec("web")).has_value());
    stumbles(1);
    const ReleaseVerdict verdict = judge_release(view, *view.spec("web")).value();
    EXPECT_FALSE(verdict.proven);
    EXPECT_TRUE(verdict.why.ends_with(": exited with status 3")) << verdict.why;
}

TEST_F(Releases, BeforeSurvivesASeal) {
    const job::Spec sealed = job::seal(fresh, kSupportedLevel).value();
    EXPECT_EQ(job::open(job::encode(sealed), kSupportedLevel).value().spec, fresh);
}

}  // namespace
}  // namespace shoal::placement
