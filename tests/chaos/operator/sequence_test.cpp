#include "chaos/operator/generator.h"
#include "chaos/operator/player.h"
#include "chaos/operator/shrinker.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace shoal::chaos::ops {
namespace {

constexpr const char* kCluster = R"(seed 7
nodes n1:4 n2:4
rebalance on
project shop
  db cpus=2 volume=data standby=unwitnessed
  web cpus=1 replicas=2 after=db hook=5s

)";

Sequence with_steps(const std::string& steps) {
    return parse_sequence(kCluster + steps).value();
}

bool has_step(const Sequence& sequence, Verb verb) {
    return std::ranges::contains(sequence.steps, verb, &Step::verb);
}

TEST(OperatorSequence, GeneratedSequencesSurviveTheirTextAndUseTheWholeLanguage) {
    std::set<Verb> verbs;
    std::set<Phase> phases;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
        const Sequence sequence = generate(seed);
        const auto parsed = parse_sequence(print(sequence));
        ASSERT_TRUE(parsed) << parsed.error().detail << "\n" << print(sequence);
        ASSERT_TRUE(*parsed == sequence) << print(sequence);
        for (const Step& step : sequence.steps) {
            verbs.insert(step.verb);
            if (step.phase) phases.insert(*step.phase);
        }
    }
    EXPECT_EQ(verbs.size(), kVerbs.size());
    EXPECT_EQ(phases.size(), kPhaseNames.size());
}

TEST(OperatorSequence, AStepHasAStartAndOptions) {
    const Step expected{.verb = Verb::Drain,
                        .subject = "holder(shop/db)",
                        .phase = Phase::HookRuns,
                        .delay_seconds = 2,
                        .is_detached = true,
                        .via = "n2"};
    const auto steps =
        with_steps("at hook-runs +2s: drain holder(shop/db) -d via=n2 # why\r\n").steps;
    EXPECT_THAT(steps, testing::ElementsAre(expected));
}

TEST(OperatorSequence, AnErrorNamesItsLineAndWhatWasExpected) {
    for (const auto& [line, expected] : std::vector<std::pair<std::string, std::string>>{
             {"dance n1", "one of up, down"},
             {"up wiki", "a project, not 'wiki'"},
             {"up shop cache:new", "SERVICE:new"},
             {"scale shop/web", "a number"},
             {"drain holder(shop/cache)", "a node"},
             {"settle now", "the end of the step"},
             {"after 5: heal", "a time"},
             {"at dawn: heal", "one of move-copies"},
             {":", "'after 5s:'"},
             {"  cache volume=data", "another service mounts"},
             {"  cache standby=auto", "a standby needs a volume"},
             {"  cache after=queue", "no earlier service"},
             {"  cache cpus=0", "at least 1"},
             {"nodes n1:4", "a new node"}}) {
        const auto parsed = parse_sequence(kCluster + line);
        ASSERT_FALSE(parsed) << line;
        EXPECT_THAT(parsed.error().detail,
                    testing::AllOf(testing::StartsWith("line 8: "), testing::HasSubstr(expected)));
    }
    EXPECT_FALSE(parse_sequence(""));
}

TEST(OperatorShrinker, LeavesOnlyWhatTheFailureNeeds) {
    const auto fails = [](const Sequence& sequence) {
        return has_step(sequence, Verb::Move) && has_step(sequence, Verb::Cut);
    };
    const auto shrunk =
        shrink(with_steps("up shop\nsettle\nmove shop/db -d\nscale shop/web 3\nafter 5s: cut n2\n"),
               fails);
    EXPECT_EQ(print(shrunk),
              "seed 7\nnodes n2:4\nrebalance on\nproject shop\n  db cpus=2 volume=data\n\n"
              "move shop/db\ncut n2\n");
}

TEST(OperatorShrinker, TriesFurtherSeeds) {
    const auto fails = [](const Sequence& sequence) {
        return has_step(sequence, Verb::Heal) &&
               sequence.seed == (sequence.steps.size() == 2 ? 7 : 9);
    };
    const auto shrunk = shrink(with_steps("settle\nheal\n"), fails);
    EXPECT_EQ(shrunk.steps.size(), 1U);
    EXPECT_EQ(shrunk.seed, 9U);
}

TEST(OperatorPlayer, JudgesATakeoverAndSkipsImpossibleSteps) {
    const auto result = play(with_steps("up shop\nboot n1\nafter 70s: power-off holder(shop/db)\n"
                                        "at takeover-installs: boot absent\nuncordon closed\n"
                                        "after 200s: power-off holder(shop/db)\n"),
                             {});
    EXPECT_FALSE(result.has_failed()) << result.text.data();
    EXPECT_EQ(result.steps, 6U);
    EXPECT_EQ(result.skipped_steps, 2U);
    EXPECT_EQ(result.pairs.count(), 1U);
    EXPECT_TRUE(result.judged.all()) << result.judged;
}

}  // namespace
}  // namespace shoal::chaos::ops
