// Companions that exit before they are healthy, and main containers that exit before a companion.
#include "node/base/cause.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::placement {
namespace {

struct CompanionExits : testing::Test {
    CompanionExits() {
        spec.restart = RestartPolicy::Never;
        spec.container.containers = {
            {.name = "side", .image = "s", .restart = job::CompanionRestart::Never}};
        (void)node.starts();
    }

    void start() {
        (void)node.learns(spec);
        (void)node.runs(spec);
        (void)node.reports(side, ContainerState::Running);
    }

    void start_with_probe() {
        job::Probe probe{.type = job::ProbeType::Startup, .container = "side"};
        probe.check = {.kind = HealthCheck::Kind::Program, .test = {"up"}};
        spec.container.probes.push_back(probe);
        (void)node.learns(spec);
        (void)node.runs(spec);
        const auto asked = all<CheckContainer>(node.reports(side, ContainerState::Running));
        ASSERT_EQ(asked.size(), 1U);
        check = asked.front().number;
    }

    void add_dependent() {
        auto client = job(1, 1, "client");
        client.after = {{.job = "web", .condition = job::After::Condition::Healthy}};
        (void)node.learns(client);
    }

    Claim claim_after_exit(const ContainerId& id) {
        return last_claim(node.reports(id, ContainerState::Exited), replica);
    }

    LoneExecutor node;
    job::Spec spec = job();
    ContainerId replica{{"web", 0}, 1};
    ContainerId side{{"web", 0}, 1, "side"};
    std::uint64_t check = 0;
};

TEST_F(CompanionExits, AreNamedInTheResultIfTheMainContainerExitsFirst) {
    start();
    const Claim claim = claim_after_exit(replica);
    EXPECT_EQ(claim.state, ClaimState::Complete);
    EXPECT_EQ(claim.detail_code.cause, Cause::CompanionStopped);
    EXPECT_EQ(claim.detail, "exited with status 0 before container side had completed");
}

TEST_F(CompanionExits, FailTheReplicaIfTheyHadToCompleteFirst) {
    spec.container.containers[0].must_complete = true;
    start();
    const Claim claim = claim_after_exit(replica);
    EXPECT_EQ(claim.state, ClaimState::Failed);
    EXPECT_EQ(claim.exit_code, 1);
    EXPECT_EQ(claim.detail, "exited before container side had completed");
}

TEST_F(CompanionExits, LeaveTheResultAloneIfTheyHaveCompleted) {
    spec.container.containers[0].must_complete = true;
    start();
    (void)node.reports(side, ContainerState::Exited);
    const Claim claim = claim_after_exit(replica);
    EXPECT_EQ(claim.state, ClaimState::Complete);
    EXPECT_EQ(claim.detail_code.cause, Cause::Completed);
}

TEST_F(CompanionExits, AreFailuresIfAJobStillAwaitsTheirHealth) {
    add_dependent();
    start_with_probe();
    const Claim claim = claim_after_exit(side);
    EXPECT_EQ(claim.detail, "running; container side: exited before it was healthy");
    EXPECT_EQ(claim.detail_code.cause, Cause::CompanionFailed);
}

TEST_F(CompanionExits, DoNotStartACompanionThatAwaitsTheirHealth) {
    spec.container.containers.push_back({.name = "app", .image = "a", .after = {"side"}});
    start_with_probe();
    EXPECT_FALSE(has<StartContainer>(node.reports(side, ContainerState::Exited)));
}

TEST_F(CompanionExits, AreNoFailuresIfNothingAwaitsTheirHealth) {
    start_with_probe();
    EXPECT_EQ(claim_after_exit(side).state, ClaimState::Healthy);
}

TEST_F(CompanionExits, AreNoFailuresAfterTheirProbeHasPassed) {
    add_dependent();
    start_with_probe();
    const Effects passed = node.checks({side, check, CheckOutcome::Passed});
    EXPECT_EQ(last_claim(passed, replica).state, ClaimState::Healthy);
    EXPECT_FALSE(has<PublishClaim>(node.reports(side, ContainerState::Exited)));
}

}  // namespace
}  // namespace shoal::placement
