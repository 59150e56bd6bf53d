// What the executor does during a release: it monitors, waits for a stop, and hands traffic over.
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct ReplicaInRelease : testing::Test {
    void SetUp() override {
        fresh.update.monitor_ms = 30'000;
        fresh.before = job::Before{.container = good.container,
                                   .template_gen = good.template_gen,
                                   .template_hash = good.template_hash};
        (void)node.starts();
        (void)node.meets(kAnn);
        (void)node.waits(seconds{5});  // The claims of a node that has just appeared are in doubt.
    }

    // A replica of the new template that runs beside the old one on another node.
    ContainerId runs_beside_the_old() {
        (void)node.learns(fresh, 2);
        (void)node.sees(kAnn, claim_of(good, 0, 1));
        const AwardedSlot slot{.index = 0, .epoch = 2, .replaces = Replaces{kAnn, 1}};
        EXPECT_TRUE(has<StartContainer>(node.takes(*node.view().spec(good.name), {slot})));
        ContainerId id{{good.name, 0}, 2};
        (void)node.reports(id, ContainerState::Running);
        return id;
    }

    LoneExecutor node;
    job::Spec good = job(1, 1, "shop/web");
    job::Spec fresh = job(1, 2, "shop/web");
};

TEST_F(ReplicaInRelease, IsMonitoredForTheConfiguredPeriod) {
    const ContainerId id = runs_beside_the_old();
    EXPECT_EQ(last_said(node.waits(seconds{29}), id), nullptr);
    const Claim claim = last_claim(node.waits(seconds{2}), id);
    EXPECT_EQ(claim.state, ClaimState::Healthy);
    EXPECT_FALSE(claim.watched || claim.on_trial);
}

TEST_F(ReplicaInRelease, StumblesIfItExitsMeanwhile) {
    const ContainerId id = runs_beside_the_old();
    (void)node.waits(seconds{20});
    EXPECT_FALSE(last_claim(node.reports(id, ContainerState::Exited, 3), id).stumbled.empty());
}

TEST_F(ReplicaInRelease, WaitsUntilTheOldOneOnAnotherNodeHasStopped) {
    (void)node.learns(fresh, 2);
    (void)node.sees(kAnn, claim_of(good, 0, 1));
    const AwardedSlot slot{
        .index = 0, .epoch = 2, .replaces = Replaces{kAnn, 1}, .stop_first = true};
    EXPECT_FALSE(has<StartContainer>(node.takes(*node.view().spec(good.name), {slot})));
    EXPECT_FALSE(has<StartContainer>(node.sees(kAnn, claim_of(good, 0, 1, ClaimState::Draining))));
    EXPECT_TRUE(has<StartContainer>(node.sees_no_more(kAnn, {good.name, 0}, 1)));
}

TEST_F(ReplicaInRelease, LeavesTheCatalogASecondBeforeItsStopSignal) {
    (void)node.learns(good);
    const ContainerId id = node.runs(good);
    (void)node.learns(fresh, 2);
    const Effects superseded = node.sees(kAnn, claim_of(fresh, 0, 2));
    EXPECT_EQ(last_claim(superseded, id).state, ClaimState::Draining);
    EXPECT_FALSE(has<StopContainer>(superseded));
    EXPECT_TRUE(has<StopContainer>(node.waits(seconds{1})));
}

TEST_F(ReplicaInRelease, GetsTimeToListenIfItMovesASharedPortWithoutACheck) {
    (void)node.sees(kAnn, claim_of(good, 0, 1));
    Promise moved{.slot = {good.name, 0}, .epoch = 2, .spec = good};
    moved.replaces = Replaces{kAnn, 1};
    EXPECT_EQ(unchecked_trial_length(node.view(), moved), Duration{});
    moved.spec.container.ports.push_back({.host_port = 80, .container_port = 80, .shared = true});
    EXPECT_EQ(unchecked_trial_length(node.view(), moved), seconds{2});
}

TEST_F(ReplicaInRelease, StopsAtOnceIfItsJobIsDeleted) {
    (void)node.learns(good);
    (void)node.runs(good);
    EXPECT_TRUE(has<StopContainer>(node.learns_of_deletion(good.name)));
}

}  // namespace
}  // namespace shoal::placement
