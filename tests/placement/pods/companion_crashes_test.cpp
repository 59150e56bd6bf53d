// When the crashes of a pod's additional containers fail a release.
#include "placement/rules/member_progress.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::placement {
namespace {

struct CompanionCrashes : testing::Test {
    CompanionCrashes() {
        fresh.container.containers = {
            {.name = "logs", .role = job::ContainerRole::Companion, .image = "l"},
            {.name = "stats", .role = job::ContainerRole::Companion, .image = "s"}};
        (void)node.starts();
        (void)node.meets(kAnn);
    }

    void start_update() {
        fresh.before = job::Before{.container = good.container,
                                   .template_gen = good.template_gen,
                                   .template_hash = good.template_hash};
        (void)node.learns(fresh, 2);
        (void)node.sees(kAnn, claim_of(good, 0, 1));
        const AwardedSlot slot{.index = 0, .epoch = 2, .replaces = Replaces{kAnn, 1}};
        (void)node.takes(*node.view().spec(fresh.name), {slot});
        (void)node.reports(replica, ContainerState::Running);
    }

    // Returns whether the replica has failed the update.
    bool crash(const std::string& name, int times) {
        Claim claim;
        for (int i = 0; i < times; ++i) {
            (void)node.waits(seconds{4});
            const ContainerId id{replica.slot, replica.epoch, name};
            (void)node.reports(id, ContainerState::Running);
            claim = last_claim(node.reports(id, ContainerState::Exited, 3), replica);
        }
        return !claim.stumbled.empty();
    }

    MemberState first_release_after(std::uint32_t restarts) {
        (void)node.learns(fresh, 2);
        Claim claim = claim_of(fresh, 0, 1, ClaimState::Starting);
        claim.restarts = restarts;
        (void)node.sees(kAnn, claim);
        return member_progress(node.view(), "shop", {fresh.name}).state;
    }

    LoneExecutor node;
    job::Spec good = job(1, 1, "shop/web");
    job::Spec fresh = job(1, 2, "shop/web");
    ContainerId replica{{"shop/web", 0}, 2};
};

TEST_F(CompanionCrashes, CountSeparatelyInAnUpdate) {
    start_update();
    EXPECT_FALSE(crash("logs", 3));
    EXPECT_FALSE(crash("stats", 3));
    // The first companion stays down, so the replica never becomes healthy.
    EXPECT_TRUE(crash("stats", 3));
}

TEST_F(CompanionCrashes, FailAFirstReleaseOnlyIfOneContainerMustHaveReachedTheLimit) {
    EXPECT_EQ(first_release_after(8), MemberState::Rolling);
    EXPECT_EQ(first_release_after(9), MemberState::Failed);
}

}  // namespace
}  // namespace shoal::placement
