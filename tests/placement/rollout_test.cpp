// The rules of an update, each as a sentence.
#include "placement/rules/rollout.h"

#include <gmock/gmock.h>

#include <set>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// A job whose replicas all stand and are all outdated.
struct Rollouts : testing::Test {
    // Which slots are replaced next.
    std::vector<std::uint32_t> next() {
        std::vector<Due> due;
        for (std::uint32_t i = 0; i < progress.slots; ++i) {
            due.push_back({.index = i, .may_stay = !has_to_move.contains(i)});
        }
        std::vector<std::uint32_t> out;
        const auto successor = [this](const Due& one) -> std::optional<Need> {
            if (waiting.contains(one.index)) return std::nullopt;
            return Need{.index = one.index, .stop_first = in_place.contains(one.index)};
        };
        for (const Need& need : next_changes(progress, due, successor)) {
            out.push_back(need.index);
        }
        return out;
    }

    Progress progress{.slots = 8};
    std::set<std::uint32_t> has_to_move{};
    std::set<std::uint32_t> waiting{};
    std::set<std::uint32_t> in_place{};
};

TEST_F(Rollouts, ReplaceAFourthAtATime) {
    EXPECT_THAT(next(), ElementsAre(0, 1));
    progress.slots = 1;
    EXPECT_THAT(next(), ElementsAre(0));
    progress.slots = 9;
    EXPECT_THAT(next(), ElementsAre(0, 1, 2));
}

TEST_F(Rollouts, GoOnOnlyWhileEverythingElseStands) {
    for (bool Progress::*trouble : {&Progress::under_way, &Progress::slowed, &Progress::has_gaps}) {
        progress = {.slots = 8};
        progress.*trouble = true;
        EXPECT_THAT(next(), IsEmpty());
    }
}

TEST_F(Rollouts, WaitUntilThoseBeforeHaveProvenThemselves) {
    progress.on_trial = 1;
    EXPECT_THAT(next(), IsEmpty());
}

TEST_F(Rollouts, BeginWithWhatCanStayWhereItIs) {
    has_to_move = {0, 1, 2};
    EXPECT_THAT(next(), ElementsAre(3, 4));
}

TEST_F(Rollouts, PassOverWhatHasToWait) {
    waiting = {0, 2};
    EXPECT_THAT(next(), ElementsAre(1, 3));
}

TEST_F(Rollouts, ReplaceAloneWhatTakesThePlaceOfTheOldOne) {
    in_place = {0, 1};
    EXPECT_THAT(next(), ElementsAre(0));
    in_place = {1};
    EXPECT_THAT(next(), ElementsAre(0)) << "and not beside others";
}

TEST_F(Rollouts, InPlaceGoOnWhileAFewProveThemselves) {
    in_place = {0, 1, 2, 3, 4, 5, 6, 7};
    progress.on_trial = 1;
    EXPECT_THAT(next(), ElementsAre(0));
    progress.on_trial = 2;
    EXPECT_THAT(next(), IsEmpty()) << "a fourth are on trial already";
}

}  // namespace
}  // namespace shoal::placement
