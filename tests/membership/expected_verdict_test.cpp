// Whether enough witnesses would remain to certify a death.
#include "membership/expected_verdict.h"

#include <gtest/gtest.h>

namespace shoal::membership {
namespace {

Standing verdict_among(std::uint64_t alive, std::uint64_t dead, int minutes_dead = 1) {
    std::vector<Member> members(alive + dead);
    for (std::uint64_t i = 0; i < members.size(); ++i) {
        members[i].claim.about = {0, i + 1};
        members[i].claim.health = i < alive ? Health::Alive : Health::Dead;
        members[i].standing = i < alive ? Standing::Alive : Standing::Dead;
    }
    return expected_verdict(members, members[0].claim, Instant{std::chrono::minutes{minutes_dead}})
        .standing;
}

TEST(ExpectedVerdict, NeedsAMajorityOfThoseThatStillCount) {
    EXPECT_EQ(verdict_among(1, 0), Standing::Unreachable);
    EXPECT_EQ(verdict_among(2, 0), Standing::Unreachable);
    EXPECT_EQ(verdict_among(3, 0), Standing::Dead);
    EXPECT_EQ(verdict_among(2, 1), Standing::Unreachable);
    EXPECT_EQ(verdict_among(3, 1), Standing::Unreachable);
    EXPECT_EQ(verdict_among(3, 1, 11), Standing::Dead);
    EXPECT_EQ(verdict_among(4, 1), Standing::Dead);
}

}  // namespace
}  // namespace shoal::membership
