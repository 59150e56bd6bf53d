#include "cli/nodes/clocks.h"

#include <gmock/gmock.h>

namespace shoal::cli {
namespace {

TEST(ClockWarnings, NameTheNodesThatAreFarFromTheMedian) {
    EXPECT_THAT(clock_warnings({{"a", 0, 1}, {"b", -90'000, 1}, {"c", 1900, 1}}),
                testing::ElementsAre(testing::StartsWith(
                    "the clock of node b is 1m30s behind the clock of node a;")));
}

TEST(ClockWarnings, DoNotMistakeASlowAnswerForAWrongClock) {
    EXPECT_THAT(clock_warnings({{"a", 0, 0}, {"b", 2400, 400}}), testing::IsEmpty());
    EXPECT_THAT(clock_warnings({{"a", 0, 0}, {"b", 2400, 300}}), testing::SizeIs(1));
}

}  // namespace
}  // namespace shoal::cli
