// `x-shoal.deadline` of the file and of its services.
#include "tests/compose/files.h"

#include <gmock/gmock.h>

#include <string>

namespace shoal::compose {
namespace {

std::string with_deadlines(const std::string& of_file, const std::string& of_service) {
    return "{x-shoal: {deadline: " + of_file +
           "}, services: {web: {image: a, x-shoal: {deadline: " + of_service + "}}}}";
}

TEST(ProjectDeadline, IsTheLongestOne) {
    EXPECT_EQ(loaded(with_deadlines("null", "''")).deadline_ms, 0U);
    EXPECT_EQ(loaded(with_deadlines("1m30s", "1m")).deadline_ms, 90'000U);
    EXPECT_EQ(loaded(with_deadlines("1m", "24h")).deadline_ms, 86'400'000U);
}

TEST(ProjectDeadline, MustBeADurationOfUpToADay) {
    for (const char* bad : {"25h", "soon", "-1s", "[1m]"}) {
        EXPECT_THAT(complaints(with_deadlines(bad, "1m")), testing::HasSubstr("up to 24h"));
        EXPECT_THAT(complaints(with_deadlines("1m", bad)), testing::HasSubstr("up to 24h"));
    }
}

}  // namespace
}  // namespace shoal::compose
