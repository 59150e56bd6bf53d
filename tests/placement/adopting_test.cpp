// What an executor makes of what it finds after a start.
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

const ContainerId kAdopted{{"web", 0}, 1};

struct Adoption : testing::Test {
    Adoption() { (void)lone.starts(); }

    // A new process on the same disk.
    LoneExecutor reborn() { return LoneExecutor{lone.disk(), 2}; }

    static std::optional<ClaimState> state(const Effects& effects) {
        const auto* said = last_said(effects, kAdopted);
        if (said == nullptr || !said->claim) return std::nullopt;
        return said->claim->state;
    }

    static ContainerReport running(const ContainerId& id = kAdopted) {
        return {id, ContainerState::Running};
    }

    static ContainerReport exited(std::int32_t code) {
        return {kAdopted, ContainerState::Exited, code};
    }

    LoneExecutor lone;
};

TEST_F(Adoption, TakesRunningContainersAsTheyAre) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    const auto effects = next.boots(facts_of("self"), {running()});
    EXPECT_EQ(state(effects), ClaimState::Healthy) << "at once, before settling";
    EXPECT_FALSE(has<StartContainer>(effects));
    EXPECT_FALSE(has<StartContainer>(next.settles()));
    EXPECT_EQ(next.used(), (Resources{1000, kGiB}));
}

TEST_F(Adoption, ActsOnWhatItLearnedBeforeTheRuntimesList) {
    const auto duplicate = lone.runs(job(), 0, 2);
    LoneExecutor beaten = reborn();
    (void)beaten.learns(job());
    (void)beaten.meets(kAnn);
    (void)beaten.sees(kAnn, claim_of(job(), 0, 1));
    (void)beaten.sees(kSelf, claim_of(job(), 0, 2));
    EXPECT_FALSE(has<StopContainer>(beaten.starts(facts_of("self"), {running(duplicate)})));
    EXPECT_TRUE(has<StopContainer>(beaten.waits(ExecutorConfig{}.linger)));

    LoneExecutor deleted = reborn();
    (void)deleted.learns_of_deletion("web");
    EXPECT_TRUE(has<StopContainer>(deleted.boots(facts_of("self"), {running(duplicate)})));
}

TEST_F(Adoption, StartsWhatDoesNotRunOnlyOnceSettled) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    EXPECT_FALSE(has<StartContainer>(next.boots()));
    const auto effects = next.settles();
    ASSERT_EQ(all<StartContainer>(effects).size(), 1U);
    EXPECT_EQ(all<StartContainer>(effects)[0].id, kAdopted);
}

TEST_F(Adoption, StartsNothingBesideALaterReplicaOfTheSameSlot) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    (void)next.learns(job());
    (void)next.boots(facts_of("self"), {running({kAdopted.slot, 2})});
    const auto effects = next.settles();
    EXPECT_FALSE(has<StartContainer>(effects));
    (void)next.synced(effects);
    EXPECT_EQ(next.used(), (Resources{1000, kGiB}));
}

TEST_F(Adoption, StartsNothingAgainThatRanToItsEndMeanwhile) {
    const struct {
        RestartPolicy policy;
        std::int32_t code;
        ClaimState after;
    } cases[] = {
        {RestartPolicy::Always, 0, ClaimState::Awarded},
        {RestartPolicy::OnFailure, 0, ClaimState::Complete},
        {RestartPolicy::OnFailure, 1, ClaimState::Awarded},
        {RestartPolicy::Never, 0, ClaimState::Complete},
        {RestartPolicy::Never, 1, ClaimState::Failed},
    };

    for (const auto& c : cases) {
        SCOPED_TRACE(static_cast<int>(c.policy) * 10 + c.code);
        lone = LoneExecutor{};
        (void)lone.starts();
        auto spec = job();
        spec.restart = c.policy;
        (void)lone.runs(spec);
        LoneExecutor next = reborn();
        const auto found = next.boots(facts_of("self"), {exited(c.code)});
        EXPECT_EQ(state(found), c.after);
        EXPECT_FALSE(has<StartContainer>(found));
        const bool again = c.after == ClaimState::Awarded;
        EXPECT_EQ(has<StartContainer>(next.settles()), again);
        if (!again) {
            EXPECT_EQ(last_said(found, kAdopted)->claim->exit_code, c.code);
        }
    }
}

TEST_F(Adoption, StartsAgainWhatWasStoppedForItsCheck) {
    auto spec = job();
    spec.restart = RestartPolicy::OnFailure;
    (void)lone.runs(spec);
    LoneExecutor next = reborn();
    (void)next.sees(kSelf, claim_of(spec, 0, 1, ClaimState::Unhealthy));
    EXPECT_EQ(state(next.boots(facts_of("self"), {exited(0)})), ClaimState::Awarded);
    EXPECT_TRUE(has<StartContainer>(next.settles()));
}

TEST_F(Adoption, TellsNothingOfWhatEndedForADeletedJob) {
    auto spec = job();
    spec.restart = RestartPolicy::Never;
    (void)lone.runs(spec);
    LoneExecutor next = reborn();
    (void)next.learns_of_deletion("web");
    const auto found = next.boots(facts_of("self"), {exited(0)});
    ASSERT_NE(last_said(found, kAdopted), nullptr);
    EXPECT_FALSE(last_said(found, kAdopted)->claim.has_value());
    EXPECT_FALSE(has<StartContainer>(next.settles()));
}

TEST_F(Adoption, CallsNothingHealthyThatDoesNotRun) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    (void)next.sees(kSelf, claim_of(job(), 0, 1));
    const auto found = next.boots();
    EXPECT_EQ(state(found), ClaimState::Awarded);
    EXPECT_TRUE(is_live(ClaimState::Awarded)) << "its slot stays its own";
    EXPECT_FALSE(has<StartContainer>(found));
}

TEST_F(Adoption, StartsNothingBeforeTheRuntimesList) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    EXPECT_FALSE(has<StartContainer>(next.settles()));
    EXPECT_EQ(all<StartContainer>(next.boots()).size(), 1U);
}

TEST_F(Adoption, GivesUpAllItHadWhereItRunsContainersNoMore) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    auto facts = facts_of("self");
    facts.runtime = false;
    const auto effects = next.starts(facts);
    EXPECT_FALSE(has<StartContainer>(effects));
    EXPECT_EQ(state(effects), ClaimState::Failed) << "others take it";
    EXPECT_TRUE(next.machine().ledger().all().empty());
}

TEST_F(Adoption, LetsGoOfWhatRunsElsewhere) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    (void)next.boots();
    (void)next.meets(kAnn);
    (void)next.sees(kAnn, claim_of(job(), 0, 2));
    const auto effects = next.settles();
    EXPECT_FALSE(has<StartContainer>(effects));
    EXPECT_TRUE(next.machine().ledger().all().empty());
    EXPECT_FALSE(last_said(effects, kAdopted)->claim.has_value());
}

TEST_F(Adoption, RunsNothingAgainThatWasDoneElsewhereMeanwhile) {
    auto spec = job();
    spec.restart = RestartPolicy::Never;
    (void)lone.runs(spec);
    LoneExecutor next = reborn();
    (void)next.learns(spec);
    (void)next.boots();
    (void)next.meets(kAnn);
    (void)next.sees(kAnn, claim_of(spec, 0, 2, ClaimState::Complete));
    const auto effects = next.settles();
    EXPECT_FALSE(has<StartContainer>(effects));
    EXPECT_TRUE(next.machine().ledger().all().empty());
}

TEST_F(Adoption, DoesNotLetGoForAClaimOfWhoIsNotThere) {
    (void)lone.runs(job());
    LoneExecutor next = reborn();
    (void)next.boots();
    (void)next.meets(kAnn, Standing::AgentDown);
    (void)next.sees(kAnn, claim_of(job(), 0, 2));
    EXPECT_EQ(all<StartContainer>(next.settles()).size(), 1U);
}

TEST_F(Adoption, WritesBackWhatTheLedgerForgot) {
    LoneExecutor blank{{}, 2};
    const auto found = blank.boots(facts_of("self"), {running()});
    EXPECT_TRUE(found.empty()) << "nothing is known of its job: it runs on";
    const auto effects = blank.learns(job());
    EXPECT_EQ(state(effects), ClaimState::Healthy);
    EXPECT_TRUE(has<Persist>(effects));
    EXPECT_EQ(blank.used(), (Resources{1000, kGiB}));
    EXPECT_FALSE(has<StopContainer>(effects));
}

// The node ran containers no more for a while, and the job moved on.
TEST_F(Adoption, DoesNotTakeWhatItGaveUpForTheCurrentVersion) {
    (void)lone.runs(job());
    LoneExecutor without = reborn();
    auto facts = facts_of("self");
    facts.runtime = false;
    (void)without.synced(without.starts(facts));
    LoneExecutor back{without.disk(), 3};
    (void)back.learns(job(1, 2), 2);
    const auto found = back.boots(facts_of("self"), {running()});
    ASSERT_NE(last_said(found, kAdopted), nullptr);
    EXPECT_NE(last_said(found, kAdopted)->claim->template_gen, 2U);
}

TEST_F(Adoption, StopsWhatItsJobsTombstoneForbids) {
    LoneExecutor blank{{}, 2};
    (void)blank.boots(facts_of("self"), {running()});
    const auto stops = all<StopContainer>(blank.learns_of_deletion("web"));
    ASSERT_EQ(stops.size(), 1U);
    EXPECT_EQ(stops[0].reason, StopReason::JobDeleted);
}

TEST_F(Adoption, StopsAForgottenReplicaOverTheScale) {
    LoneExecutor blank{{}, 2};
    (void)blank.learns(job(1));
    const auto effects = blank.boots(facts_of("self"), {running({{"web", 5}, 1})});
    ASSERT_EQ(all<StopContainer>(effects).size(), 1U);
    EXPECT_EQ(all<StopContainer>(effects)[0].reason, StopReason::ScaledDown);
}

TEST_F(Adoption, ForgetsAnOrphanThatEnded) {
    LoneExecutor blank{{}, 2};
    (void)blank.boots(facts_of("self"), {running()});
    (void)blank.reports(kAdopted, ContainerState::Exited);
    EXPECT_FALSE(has<PublishClaim>(blank.learns(job())));
    EXPECT_EQ(blank.used(), Resources{});
}

TEST_F(Adoption, TakesBackItsWordForWhatItNoLongerRuns) {
    const auto stale = claim_of(job(), 0, 4);
    const auto effects = lone.sees(kSelf, stale);
    ASSERT_NE(last_said(effects, {{"web", 0}, 4}), nullptr);
    EXPECT_FALSE(last_said(effects, {{"web", 0}, 4})->claim.has_value());
    (void)lone.learns(job());
    EXPECT_TRUE(lone.sees(kSelf, claim_of(job(), 0, 5, ClaimState::Failed)).empty())
        << "what went wrong under the current template stays told";
    EXPECT_EQ(
        last_said(lone.sees(kSelf, claim_of(job(), 0, 12, ClaimState::Failed)), {kAdopted.slot, 5})
            ->claim,
        std::nullopt)
        << "once for each slot";
    EXPECT_EQ(
        last_said(lone.sees(kSelf, claim_of(job(), 0, 7, ClaimState::Failed)), {kAdopted.slot, 7})
            ->claim,
        std::nullopt)
        << "whatever order they come in";
}

}  // namespace
}  // namespace shoal::placement
