// The oldest member of a cluster says what may be written in it.
#include "placement/model/level.h"

#include "node/base/level.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

constexpr Instant kNow{std::chrono::hours{100}};

struct Levels : testing::Test {
    Levels() {
        view.self = kSelf;
        view.facts[kSelf] = {.level = kLevel};
        view.facts[kAnn] = {.name = "old"};
        view.see(kNow, {kAnn, Standing::Alive, false});
    }

    std::uint32_t common(Instant now = kNow) { return common_level(view, now).level; }

    View view;
};

TEST_F(Levels, AreThatOfTheOldestMember) {
    EXPECT_EQ(common(), NodeFacts{}.level);
    EXPECT_EQ(common_level(view, kNow).held_by, kAnn);
    view.facts[kAnn].level = kLevel;
    EXPECT_EQ(common(), kLevel);
    EXPECT_FALSE(common_level(view, kNow).held_by);
    view.facts[kAnn].level = kLevel + 1;
    EXPECT_EQ(common(), kLevel) << "a newer one does not teach this one";
}

TEST_F(Levels, DoNotWaitForWhoWillNotComeBack) {
    view.see(kNow, {kAnn, Standing::Dead, false});
    EXPECT_EQ(common(), NodeFacts{}.level) << "it may be back in a moment";
    EXPECT_EQ(common(kNow + std::chrono::hours{24}), kLevel);
    view.see(kNow, {kAnn, Standing::Left, false});
    EXPECT_EQ(common(), kLevel);
}

}  // namespace
}  // namespace shoal::placement
