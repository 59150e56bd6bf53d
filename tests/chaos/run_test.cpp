// A run is its options and its seed, and nothing else.
#include "chaos/run.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

using std::chrono::seconds;

RunOptions small(std::uint64_t seed) {
    return {.nodes = 4, .seed = seed, .faults_for = seconds{15}};
}

TEST(Run, OneSeedIsOneTrace) {
    const auto first = run(small(7));
    const auto again = run(small(7));
    EXPECT_EQ(first.trace, again.trace);
    EXPECT_EQ(first.counters.steps, again.counters.steps);
    EXPECT_EQ(first.simulated, again.simulated);
}

TEST(Run, AnotherSeedIsAnotherTrace) {
    EXPECT_NE(run(small(7)).trace, run(small(8)).trace);
}

TEST(Run, AReplicaOfAHostThatIsLostMayStayListedUntilItIsReplaced) {
    const auto result = run({.nodes = 3, .seed = 30572, .faults_for = std::chrono::seconds{30}});
    EXPECT_FALSE(result.violation);
}

TEST(Run, ANewReplicaDoesNotOvertakeOneThatWaitsAfterABoot) {
    EXPECT_FALSE(
        run({.nodes = 3, .seed = 1'798'946'103'612, .faults_for = seconds{120}}).violation);
}

TEST(Run, TheDivergedLogOfANodeThatHasLeftBecomesEqual) {
    EXPECT_FALSE(
        run({.nodes = 3, .seed = 1'798'946'103'611, .faults_for = seconds{120}}).violation);
}

TEST(Run, TheWaitForADependencyOnALostHostEnds) {
    EXPECT_FALSE(run({.nodes = 3, .seed = 1'798'946'103'156, .faults_for = seconds{30}}).violation);
}

TEST(Run, TheCodecChangesNothing) {
    auto bare = small(3);
    bare.wire = false;
    EXPECT_EQ(run(small(3)).trace, run(bare).trace);
}

TEST(Run, WhatNodesWriteFirstIsAcknowledged) {
    auto options = small(2);
    options.records = 5;
    const auto result = run(options);
    EXPECT_FALSE(result.violation);
    EXPECT_GE(result.counters.writes_acked, 20U);
}

// A node whose disk told nobody that its replica had ended was taken for full, and rightly.
TEST(Run, NobodyIsBlamedForGoingByWhatWasTold) {
    EXPECT_FALSE(run({.nodes = 5, .seed = 3'000'410, .faults_for = seconds{30}}).violation);
}

}  // namespace
}  // namespace shoal::chaos
