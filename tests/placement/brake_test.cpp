// When the brake holds, for how long, and who may go.
#include "placement/coordinator/brake.h"

#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct Brakes : testing::Test {
    // The next so many nodes fall silent.
    void lose(std::uint64_t count, std::size_t members = 20) {
        for (std::uint64_t i = 0; i < count; ++i) {
            brake.lost(now, {0, ++last}, members);
        }
    }

    void hears(std::uint64_t first, std::uint64_t until) {
        for (std::uint64_t i = first; i <= until; ++i) {
            brake.found(now, {0, i});
        }
    }

    // Of so many slots, the places that may go now.
    std::vector<std::size_t> in_turn(std::size_t slots) {
        std::vector<std::size_t> out;
        for (std::size_t place = 0; place < slots; ++place) {
            if (brake.in_turn(now, place, slots)) out.push_back(place);
        }
        return out;
    }

    Brake brake;
    Instant now = kMorning;
    std::uint64_t last = 0;
};

TEST_F(Brakes, HoldWhenAFifthAndThreeAreLostOfTenOrMore) {
    const struct {
        std::size_t members;
        std::uint64_t lost;
        bool holds;
        const char* why;
    } cases[] = {
        {9, 8, false, "nine are too few to wait"},
        {10, 2, false, "a fifth, but not three"},
        {10, 3, true, "three of ten"},
        {15, 3, true, "a fifth"},
        {16, 3, false, "less than a fifth"},
        {16, 4, true, "more than a fifth"},
        {100, 19, false, "less than a fifth"},
        {100, 20, true, "a fifth"},
    };

    for (const auto& c : cases) {
        brake = Brake{};
        lose(c.lost, c.members);
        EXPECT_EQ(brake.holds(now), c.holds) << c.why;
    }
}

TEST_F(Brakes, CountWhatIsLostWithinAMinute) {
    lose(3);
    now += seconds{60};
    lose(1);
    EXPECT_FALSE(brake.holds(now));
    now += seconds{59};
    lose(3);
    EXPECT_TRUE(brake.holds(now));
}

TEST_F(Brakes, CountANodeOnceAndNoneThatIsHeardAgain) {
    for (int i = 0; i < 4; ++i) {
        brake.lost(now, kAnn, 20);
    }
    EXPECT_FALSE(brake.holds(now));
    lose(2);
    hears(1, 2);
    lose(3);
    EXPECT_FALSE(brake.holds(now));
}

TEST_F(Brakes, CountNoneThatWasLostBefore) {
    for (std::uint64_t i = 101; i < 110; ++i) {
        brake.lost_before(now, {0, i});
    }
    lose(3);
    EXPECT_FALSE(brake.holds(now));
    lose(1);
    EXPECT_TRUE(brake.holds(now));
    EXPECT_TRUE(brake.is_lost({0, 101})) << "everybody has the same line";
    EXPECT_EQ(brake.why(20).substr(0, 23), "4 of 20 nodes were lost");
}

TEST_F(Brakes, EndWhenHalfAreBack) {
    lose(7);
    hears(1, 3);
    EXPECT_TRUE(brake.holds(now));
    hears(4, 4);
    EXPECT_FALSE(brake.holds(now));
    now += minutes{2};
    lose(1);
    EXPECT_FALSE(brake.holds(now)) << "one more is one, not five";
}

TEST_F(Brakes, EndTenMinutesAfterTheLastLoss) {
    lose(4);
    now += minutes{5};
    lose(1);
    EXPECT_TRUE(brake.holds(now + minutes{10} - milliseconds{1}));
    EXPECT_FALSE(brake.holds(now + minutes{10}));
    EXPECT_EQ(brake.next_turn(now + minutes{10} - seconds{1}), now + minutes{10});
}

TEST_F(Brakes, OfOneThatComesAndGoesEndTenMinutesAfterItsFirstLoss) {
    lose(5);
    for (int minute = 0; minute < 10; ++minute) {
        EXPECT_TRUE(brake.holds(now));
        hears(1, 1);
        brake.lost(now, {0, 1}, 20);
        now += minutes{1};
    }
    EXPECT_FALSE(brake.holds(now));
}

TEST_F(Brakes, LetNobodyGoUntilAllHaveHeardWhoIsLost) {
    lose(4);
    EXPECT_TRUE(in_turn(40).empty());
    EXPECT_EQ(brake.next_turn(now), now + seconds{5});
    now += seconds{4};
    lose(1);
    now += seconds{4};
    EXPECT_TRUE(in_turn(40).empty());
    now += seconds{1};
    EXPECT_EQ(in_turn(40).size(), 2U);
}

TEST_F(Brakes, EndATurnWhenTheLineChanges) {
    lose(8);
    now += seconds{5};
    const Instant first = now;
    const auto served = in_turn(40);
    now += seconds{10};
    lose(1);
    now += seconds{10};
    hears(1, 1);
    EXPECT_TRUE(in_turn(40).empty());
    EXPECT_EQ(brake.next_turn(now), first + minutes{1}) << "no sooner than without";
    now = first + minutes{1};
    EXPECT_EQ(in_turn(40).size(), 2U);
    EXPECT_NE(in_turn(40), served);
}

TEST_F(Brakes, LetATwentiethGoEachMinuteAndEverybodyOnce) {
    lose(4);
    now += seconds{5};
    std::set<std::size_t> gone;
    for (int minute = 0; minute < 20; ++minute) {
        const auto all = in_turn(40);
        EXPECT_EQ(all.size(), 2U);
        gone.insert(all.begin(), all.end());
        if (minute < 9) {
            EXPECT_EQ(brake.next_turn(now), now + minutes{1});
        }
        now += seconds{59};
        EXPECT_EQ(in_turn(40), all) << "for a minute";
        now += seconds{1};
    }
    EXPECT_EQ(gone.size(), 40U);
}

TEST_F(Brakes, LetOneGoHoweverFewThereAre) {
    lose(4);
    now += seconds{5};
    for (std::size_t minute = 0; minute < 9; ++minute) {
        EXPECT_EQ(in_turn(3), (std::vector{minute % 3}));
        now += minutes{1};
    }
}

TEST_F(Brakes, SayWhyWithNumbers) {
    lose(7);
    EXPECT_EQ(brake.why(40),
              "7 of 20 nodes were lost within a minute, so replacements are slowed to 2 of 40 a "
              "minute");
}

}  // namespace
}  // namespace shoal::placement
