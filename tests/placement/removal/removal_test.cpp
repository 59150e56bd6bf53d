// When a job that sets remove_after_ms is deleted, and by which node. The controller is stepped by
// Placement, as it is in an agent.
#include "placement/placement.h"
#include "tests/placement/lone_coordinator.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {
namespace {

// The replicas run on Ann. This node is the first for `spec`.
struct Removal : testing::Test {
    using Writes = std::vector<WriteJob>;

    Removal() {
        spec.restart = RestartPolicy::Never;
        spec.remove_after_ms = 5000;
        (void)step(Start{.facts = facts_of("self")});
        (void)step(PeerChanged{kAnn, Standing::Alive});
    }

    Writes step(const Input& input) { return all<WriteJob>(machine.step(now, input)); }

    void submit() {
        (void)step(SyncedWith{kAnn});
        (void)step(JobChanged{spec.name, 1, spec});
    }

    Writes report(std::uint32_t index, ClaimState state, const NodeId& node = kAnn) {
        auto claim = claim_of(spec, index, 1, state);
        claim.exit_code = state == ClaimState::Failed ? 1 : 0;
        return step(ClaimsSeen{{ClaimSeen{node, claim.slot, claim.epoch, claim}}});
    }

    void complete_all() {
        (void)report(0, ClaimState::Complete);
        (void)report(1, ClaimState::Complete);
    }

    // Ticks only when the machine asks for it.
    Writes wait(Duration duration) {
        Writes out;
        const Instant end = now + duration;
        while (machine.wakeup() <= end) {
            now = std::max(now + Duration{1}, machine.wakeup());
            const auto more = step(Tick{});
            out.insert(out.end(), more.begin(), more.end());
        }
        now = std::max(now, end);
        return out;
    }

    [[nodiscard]] Writes deletion() const { return {WriteJob{.job = spec.name, .after = 1}}; }

    job::Spec spec = job(2, 1, name_with_rank(0, {kAnn, kBob}));
    Instant now = kMorning;
    Placement machine{kSelf, Config{}, Random{1}, Snapshot{}};
};

TEST_F(Removal, WaitsForAllReplicasAndThenForItsDelay) {
    (void)report(1, ClaimState::Healthy);
    (void)report(0, ClaimState::Complete);
    submit();
    EXPECT_THAT(wait(seconds{10}), testing::IsEmpty()) << "one replica still runs";
    EXPECT_THAT(report(1, ClaimState::Failed), testing::IsEmpty());
    EXPECT_THAT(wait(milliseconds{4900}), testing::IsEmpty());
    EXPECT_EQ(wait(milliseconds{200}), deletion());
}

TEST_F(Removal, IsRepeatedUntilTheJobIsDeleted) {
    submit();
    complete_all();
    EXPECT_EQ(wait(seconds{6}), deletion());
    EXPECT_EQ(wait(seconds{5}), deletion());
    (void)step(JobChanged{spec.name, 2, std::nullopt});
    EXPECT_THAT(wait(seconds{60}), testing::IsEmpty());
}

TEST_F(Removal, SparesJobsThatDoNotAskForIt) {
    spec.remove_after_ms = 0;
    submit();
    complete_all();
    EXPECT_THAT(wait(seconds{60}), testing::IsEmpty());
}

TEST_F(Removal, SparesAJobThatIsScaledToZero) {
    spec.replicas = 0;
    submit();
    EXPECT_THAT(wait(seconds{60}), testing::IsEmpty());
}

TEST_F(Removal, DoesNotBeginBeforeTheNodeIsSettled) {
    (void)step(JobChanged{spec.name, 1, spec});
    complete_all();
    EXPECT_THAT(wait(seconds{20}), testing::IsEmpty());
    (void)step(SyncedWith{kAnn});
    EXPECT_EQ(wait(seconds{6}), deletion());
}

TEST_F(Removal, WaitsForADuplicateUntilItsNodeHasLeft) {
    (void)step(PeerChanged{kBob, Standing::Alive});
    (void)report(0, ClaimState::Healthy, kBob);
    submit();
    complete_all();
    EXPECT_THAT(wait(seconds{10}), testing::IsEmpty());
    (void)step(PeerChanged{kBob, Standing::Left});
    EXPECT_THAT(wait(milliseconds{4900}), testing::IsEmpty());
    EXPECT_EQ(wait(milliseconds{200}), deletion());
}

TEST_F(Removal, IsLeftToTheFirstNodeWhileThatIsAMember) {
    spec.name = name_with_rank(1, {kAnn});
    submit();
    complete_all();
    EXPECT_THAT(wait(seconds{6}), testing::IsEmpty());
    EXPECT_EQ(step(PeerChanged{kAnn, Standing::Left}), deletion()) << "the delay has passed";
}

TEST_F(Removal, WaitsUntilEveryMemberIsBackAndItsChangesHaveSpread) {
    (void)step(PeerChanged{kBob, Standing::Unreachable});
    submit();
    complete_all();
    EXPECT_THAT(wait(seconds{120}), testing::IsEmpty());
    EXPECT_THAT(step(PeerChanged{kBob, Standing::Alive}), testing::IsEmpty());
    EXPECT_THAT(wait(seconds{29}), testing::IsEmpty());
    EXPECT_EQ(wait(seconds{2}), deletion());
}

}  // namespace
}  // namespace shoal::placement
