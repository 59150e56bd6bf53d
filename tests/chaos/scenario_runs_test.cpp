// The first seeds of every scenario in chaos/scenarios/.
#include "chaos/scenarios/scenarios.h"

#include <gtest/gtest.h>

namespace shoal::chaos {
namespace {

// Each scenario is a test of its own, so that several processes can share them.
using ScenarioSeeds = testing::TestWithParam<std::size_t>;

TEST_P(ScenarioSeeds, KeepAllInvariants) {
    const NamedScenario& scenario = all_scenarios().at(GetParam());
    for (std::uint64_t seed = 1; seed <= scenario.test_seeds; ++seed) {
        const auto violation = scenario.run({.seed = seed});
        EXPECT_FALSE(violation) << violation->invariant << ": " << violation->what
                                << "\nreplay: ./dev sim --scenario " << scenario.name << " --seed "
                                << seed;
    }
}

INSTANTIATE_TEST_SUITE_P(All, ScenarioSeeds,
                         testing::Range(std::size_t{0}, all_scenarios().size()));

TEST(ScenarioRuns, AnAgentThatCrashesWhileItStartsANewVersionDoesNotOverbookItsNode) {
    const auto violation = find_scenario("callers")->run({.seed = 33});
    EXPECT_FALSE(violation) << violation->what;
}

TEST(ScenarioRuns, JobsArePlacedWhileAMemberBehindNatKeepsRefutingItsDeath) {
    for (const std::uint64_t seed : {21U, 69U}) {
        const auto violation = find_scenario("nat")->run({.seed = seed});
        EXPECT_FALSE(violation) << violation->what;
    }
}

TEST(ScenarioRuns, AreFoundByTheirNames) {
    for (const NamedScenario& scenario : all_scenarios()) {
        EXPECT_EQ(find_scenario(scenario.name), &scenario);
    }
    EXPECT_EQ(find_scenario("all"), nullptr);
}

}  // namespace
}  // namespace shoal::chaos
