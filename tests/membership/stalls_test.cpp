#include "membership/stalls.h"

#include "tests/membership/lone.h"

namespace shoal::membership {
namespace {

struct StallRules : testing::Test {
    StallRules() {
        stalls.set_grace(seconds{10});
        stalls.accused(kMorning, kAnn);
    }

    std::optional<Reach> after_handshake_at(Duration time) {
        stalls.probed(kMorning + time, {.peer = kAnn, .question = 1, .connected = true});
        return stalls.judge(kMorning + time, kAnn, kMorning + time);
    }

    Stalls stalls;
};

TEST_F(StallRules, CountFromTheFirstAccusation) {
    stalls.accused(kMorning + seconds{5}, kAnn);
    EXPECT_EQ(after_handshake_at(seconds{9}), std::nullopt);
    EXPECT_EQ(after_handshake_at(seconds{10}), Reach::Refused);
    EXPECT_EQ(after_handshake_at(seconds{59}), Reach::Refused);
    EXPECT_EQ(after_handshake_at(seconds{60}), Reach::Silent);
}

TEST_F(StallRules, NeedARecentConnectionThatHasStayedOpen) {
    EXPECT_EQ(after_handshake_at({}), std::nullopt);
    EXPECT_EQ(stalls.judge(kMorning, kBob, kMorning), Reach::Silent);
    EXPECT_EQ(stalls.judge(kMorning + seconds{2}, kAnn, kMorning + seconds{2}), Reach::Silent);
    stalls.probed(kMorning, {.peer = kAnn, .question = 1, .interim = true});
    EXPECT_EQ(stalls.judge(kMorning, kAnn, kMorning), Reach::Silent);
}

TEST_F(StallRules, GiveARestartedAgentANewGracePeriod) {
    stalls.probed(kMorning + seconds{30}, {.peer = kAnn, .reach = Reach::Refused});
    EXPECT_EQ(after_handshake_at(minutes{5}), std::nullopt);
}

TEST_F(StallRules, PostponeALateTickOnlyOnce) {
    EXPECT_FALSE(stalls.postpones(kMorning + milliseconds{100}, kMorning));
    EXPECT_TRUE(stalls.postpones(kMorning + seconds{1}, kMorning));
    EXPECT_FALSE(stalls.postpones(kMorning + seconds{5}, stalls.resumes_at()));
}

}  // namespace
}  // namespace shoal::membership
