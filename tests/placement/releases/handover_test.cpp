// What a replica waits for while it replaces another, or is replaced.
#include "node/base/cause.h"
#include "placement/rules/drain_status.h"
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct ReplicaHandover : testing::Test {
    void SetUp() override {
        fresh.before = job::Before{.container = good.container,
                                   .template_gen = good.template_gen,
                                   .template_hash = good.template_hash};
        (void)node.starts();
        (void)node.meets(kAnn);
    }

    void add_routes() { good.routes = fresh.routes = {{.host = "shop.test", .port = 80}}; }

    // Lets time pass, and answers every check, including those in `out`.
    Effects answers(CheckOutcome outcome, Duration duration, Effects out = {}) {
        std::size_t answered = 0;
        for (Duration passed{}; passed < duration; passed += milliseconds{250}) {
            LoneExecutor::append(out, node.waits(milliseconds{250}));
            for (const auto checks = all<CheckContainer>(out); answered < checks.size();
                 ++answered) {
                const CheckContainer& check = checks[answered];
                LoneExecutor::append(out, node.checks({check.id, check.number, outcome, "why"}));
            }
        }
        return out;
    }

    void runs_good() {
        (void)node.learns(good);
        (void)node.runs(good);
        (void)answers(CheckOutcome::Passed, seconds{1});
    }

    Effects replaces_in_place() {
        runs_good();
        (void)node.learns(fresh, 2);
        return node.takes(fresh,
                          {{.epoch = 2, .replaces = Replaces{kSelf, 1}, .stop_first = true}});
    }

    void runs_fresh_after_a_crash() {
        (void)node.learns(fresh, 2);
        (void)node.runs(fresh, 0, 2);
        (void)node.reports(next, ContainerState::Exited, 1);
        (void)node.waits(seconds{1});
        (void)node.reports(next, ContainerState::Running);
    }

    // Returns the claim that a new agent publishes for a container that has kept running.
    Claim adopted(const job::Spec& spec, const Claim& told) {
        const ContainerId id{told.slot, told.epoch};
        LoneExecutor again{node.disk()};
        (void)again.learns(spec, spec.template_gen);
        (void)again.sees(kSelf, told);
        return last_claim(again.starts(facts_of("self"), {{id, ContainerState::Running}}), id);
    }

    LoneExecutor node;
    job::Spec good = job(1, 1, "shop/web");
    job::Spec fresh = job(1, 2, "shop/web");
    ContainerId old{{"shop/web", 0}, 1};
    ContainerId next{{"shop/web", 0}, 2};
};

TEST_F(ReplicaHandover, ThePredecessorStopsOnlyWhenTheImageIsThere) {
    node.lacks_images();
    const Effects awarded = replaces_in_place();
    EXPECT_FALSE(has<StopContainer>(awarded) || has<StopContainer>(node.waits(minutes{10})));
    EXPECT_TRUE(has<StopContainer>(answers(CheckOutcome::Passed, seconds{1}, awarded)));
}

TEST_F(ReplicaHandover, AFailedDownloadFailsTheReleaseAndStopsNothing) {
    node.lacks_images();
    const Effects out = answers(CheckOutcome::Failed, seconds{10}, replaces_in_place());
    EXPECT_FALSE(has<StopContainer>(out));
    EXPECT_EQ(last_claim(out, next).stumbled_code.cause, Cause::ImageUnavailable);
}

TEST_F(ReplicaHandover, TheNextVersionCancelsADownload) {
    node.lacks_images();
    (void)replaces_in_place();
    (void)node.reports(next, ContainerState::Pulling);
    const auto stops = all<StopContainer>(node.learns(job(1, 3, good.name), 3));
    ASSERT_EQ(stops.size(), 1U);
    EXPECT_EQ(stops[0].id, next);
}

TEST_F(ReplicaHandover, ANewVersionIsHealthyOnlyWhenItsRoutePortIsOpen) {
    add_routes();
    (void)node.learns(fresh, 2);
    (void)node.takes(fresh, {{.epoch = 2}});
    const Effects runs = node.reports(next, ContainerState::Running);
    const Claim mute = last_claim(answers(CheckOutcome::Failed, minutes{2}, runs), next);
    EXPECT_EQ(mute.state, ClaimState::Starting);
    EXPECT_EQ(adopted(fresh, mute).state, ClaimState::Starting);
    EXPECT_EQ(last_claim(answers(CheckOutcome::Passed, seconds{2}), next).state,
              ClaimState::Healthy);
}

TEST_F(ReplicaHandover, AVersionThatWasHealthyWithoutListeningStaysSo) {
    add_routes();
    (void)node.learns(good);
    (void)node.sees(kAnn, claim_of(good, 0, 1));
    (void)node.takes(good, {{.epoch = 2, .replaces = Replaces{kAnn, 1}}});
    (void)node.reports(next, ContainerState::Running);
    const Claim moved = last_claim(answers(CheckOutcome::Failed, seconds{62}), next);
    EXPECT_EQ(moved.state, ClaimState::Healthy);
    EXPECT_EQ(adopted(good, moved).state, ClaimState::Healthy);
}

TEST_F(ReplicaHandover, ANewReplicaMustRunForAMinuteAfterACrash) {
    runs_fresh_after_a_crash();
    const Claim early = last_claim(node.waits(seconds{59}), next);
    EXPECT_TRUE(early.watched);
    EXPECT_EQ(adopted(fresh, early).detail_code.cause, Cause::Probation);
    const Claim proven = last_claim(node.waits(seconds{2}), next);
    EXPECT_TRUE(stands(proven) && !proven.watched && proven.detail.empty());
}

TEST_F(ReplicaHandover, AnotherCrashInThatMinuteFailsTheRelease) {
    runs_fresh_after_a_crash();
    (void)node.waits(seconds{30});
    EXPECT_FALSE(last_claim(node.reports(next, ContainerState::Exited, 1), next).stumbled.empty());
}

TEST_F(ReplicaHandover, ALateCrashOfAGoodVersionBringsNoProbation) {
    runs_good();
    (void)node.waits(minutes{1});
    (void)node.reports(old, ContainerState::Exited, 1);
    (void)node.waits(seconds{1});
    EXPECT_FALSE(last_claim(node.reports(old, ContainerState::Running), old).watched);
}

TEST_F(ReplicaHandover, TheStopSignalWaitsForRequests) {
    add_routes();
    EXPECT_FALSE(
        has<StopContainer>(answers(CheckOutcome::Failed, seconds{8}, replaces_in_place())));
    EXPECT_TRUE(has<StopContainer>(answers(CheckOutcome::Passed, milliseconds{500})));
}

TEST_F(ReplicaHandover, TheGracePeriodLimitsThatWait) {
    add_routes();
    EXPECT_TRUE(
        has<StopContainer>(answers(CheckOutcome::Failed, seconds{10}, replaces_in_place())));
}

TEST_F(ReplicaHandover, ARemovedServiceWaitsIfAnotherHasItsRoute) {
    runs_good();
    add_routes();
    (void)node.learns(good, 2);
    job::Spec renamed = good;
    renamed.name = "shop/api";
    (void)node.learns(renamed);
    const Effects deleted = node.learns_of_deletion(good.name);
    EXPECT_FALSE(has<StopContainer>(answers(CheckOutcome::Failed, seconds{8}, deleted)));
    EXPECT_TRUE(has<StopContainer>(answers(CheckOutcome::Passed, milliseconds{500})));
}

TEST_F(ReplicaHandover, AServiceThatEndsWithItsRouteDoesNotWait) {
    add_routes();
    runs_good();
    EXPECT_TRUE(has<StopContainer>(node.learns_of_deletion(good.name)));
}

TEST_F(ReplicaHandover, ADrainNamesTheReleaseThatItWaitsFor) {
    (void)node.learns(fresh, 2);
    (void)node.sees(kBob, claim_of(good, 0, 1));
    (void)node.sees(kAnn, claim_of(fresh, 0, 2, ClaimState::Starting));
    EXPECT_THAT(drain_status(node.view(), kBob).at(0).detail, testing::HasSubstr("release 2"));
}

}  // namespace
}  // namespace shoal::placement
