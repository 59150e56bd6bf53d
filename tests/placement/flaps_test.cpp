// Who comes and goes too often is damped, and not for ever.
#include "placement/coordinator/flaps.h"

#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct Flapping : testing::Test {
    void returns(Duration after) {
        now += after;
        flaps.returned(now, kAnn);
    }

    // How long she is damped from now on.
    Duration damped_for() {
        Duration out{};
        while (flaps.damped(now + out, kAnn)) {
            out += seconds{1};
        }
        return out;
    }

    Flaps flaps;
    Instant now = kMorning;
};

TEST_F(Flapping, TwoReturnsAreForgiven) {
    returns({});
    returns({});
    EXPECT_FALSE(flaps.damped(now, kAnn)) << "2000 is not above 2000";
    EXPECT_FALSE(flaps.damped(now, kBob));
}

TEST_F(Flapping, TheThirdInAMinuteIsNotUntilThePenaltyIsLowAgain) {
    returns({});
    returns(seconds{20});
    EXPECT_FALSE(flaps.damped(now, kAnn));
    returns(seconds{20});
    EXPECT_TRUE(flaps.damped(now, kAnn));
    // From 2527 to 750 there are one and three quarters of a half-life.
    EXPECT_GT(damped_for(), seconds{95});
    EXPECT_LT(damped_for(), seconds{115});
}

TEST_F(Flapping, ThePenaltyHalvesEveryMinute) {
    returns({});
    returns({});
    returns({});
    // 3000 at first: 1500, 750, and below that a moment later.
    EXPECT_EQ(damped_for(), minutes{2} + seconds{1});
}

TEST_F(Flapping, OneReturnAMinuteIsNoFlapping) {
    for (int i = 0; i < 100; ++i) {
        returns(minutes{1});
        EXPECT_FALSE(flaps.damped(now, kAnn));
    }
}

TEST_F(Flapping, AnotherReturnWhileDampedKeepsItSoAlsoBelowTheUpperThreshold) {
    returns({});
    returns({});
    returns({});
    returns(seconds{119});  // From just above 750 to 1750.
    EXPECT_TRUE(flaps.damped(now, kAnn));
    returns(minutes{2});  // From 437 to 1437, as somebody new.
    EXPECT_FALSE(flaps.damped(now, kAnn));
}

TEST_F(Flapping, WhatWasLongAgoIsForgotten) {
    returns({});
    returns({});
    returns({});
    returns(std::chrono::hours{24 * 365});
    EXPECT_FALSE(flaps.damped(now, kAnn));
}

}  // namespace
}  // namespace shoal::placement
