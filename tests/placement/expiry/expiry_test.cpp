// When a job with a time to live expires, and when it and its volumes are deleted. The controller
// is stepped by Placement, as it is in an agent.
#include "placement/placement.h"
#include "tests/placement/lone_coordinator.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

namespace shoal::placement {
namespace {

// This node is the first for `spec`, and has just settled.
struct Expiry : testing::Test {
    Expiry() {
        (void)machine.step(now, Start{.facts = facts_of("self")});
        (void)machine.step(now, Tick{wall});
        (void)machine.step(now, PeerChanged{kAnn, Standing::Alive});
        (void)machine.step(now, SyncedWith{kAnn});
    }

    void step(const Input& input) {
        const auto more = all<WriteJob>(machine.step(now, input));
        writes.insert(writes.end(), more.begin(), more.end());
    }

    // The job was renewed `age_ms` ago, for one minute.
    void renew(std::int64_t age_ms = 0) {
        job::set_ttl(spec, 60'000, WallTime{wall.ms - age_ms});
        step(JobChanged{spec.name, ++gen, spec});
    }

    void report(ClaimState state) {
        const auto claim = claim_of(spec, 0, 1, state);
        step(ClaimsSeen{{ClaimSeen{kAnn, claim.slot, claim.epoch, claim}}});
    }

    void wait(int count) {
        for (int i = 0; i < count; ++i) {
            now += seconds{1};
            wall.ms += 1000;
            step(Tick{wall});
        }
    }

    [[nodiscard]] bool is_expired() const { return machine.view().is_expired(spec); }

    job::Spec spec = job(1, 1, name_with_rank(0, {kAnn}));
    std::uint64_t gen = 0;
    Instant now = kMorning;
    WallTime wall{1'800'000'000'000};
    std::vector<WriteJob> writes;
    Placement machine{kSelf, Config{}, Random{1}, Snapshot{}};
};

TEST_F(Expiry, IgnoresTheWallClockOfARunningNode) {
    wait(10);
    renew(3'600'000);  // The clock of the accepting node is an hour behind.
    wall.ms += 86'400'000;
    wait(59);
    EXPECT_FALSE(is_expired());
    wait(1);
    EXPECT_TRUE(is_expired());
    EXPECT_EQ(writes, (std::vector{WriteJob{.job = spec.name, .after = 1}}));
}

TEST_F(Expiry, ReadsTheRemainingTimeFromTheWallClockAfterAStart) {
    renew(50'000);
    wait(9);
    EXPECT_FALSE(is_expired());
    wait(1);
    EXPECT_TRUE(is_expired());
}

TEST_F(Expiry, IsPostponedByARenewalAndNotByOtherChanges) {
    renew();
    wait(50);
    renew();
    wait(50);
    spec.replicas = 2;
    step(JobChanged{spec.name, ++gen, spec});
    EXPECT_FALSE(is_expired());
    wait(10);
    EXPECT_TRUE(is_expired());
    renew();
    EXPECT_FALSE(is_expired());
}

TEST_F(Expiry, DeletesTheJobWhenNoReplicaRuns) {
    renew();
    report(ClaimState::Healthy);
    wait(70);
    report(ClaimState::Draining);
    EXPECT_THAT(writes, testing::IsEmpty());
    report(ClaimState::Stopped);
    EXPECT_THAT(writes, testing::SizeIs(1));
}

TEST_F(Expiry, DeletesNothingUntilEveryMemberIsBackAndSynchronized) {
    renew();
    step(PeerChanged{kAnn, Standing::Dead});
    wait(120);
    EXPECT_TRUE(is_expired());
    step(PeerChanged{kAnn, Standing::Alive});
    wait(5);
    EXPECT_THAT(writes, testing::IsEmpty());
    step(SyncedWith{kAnn});
    EXPECT_THAT(writes, testing::SizeIs(1));
}

}  // namespace
}  // namespace shoal::placement
