#include "node/platform/sys/alarm.h"

#include "node/platform/sys/period.h"

#include <gtest/gtest.h>

#include <optional>
#include <stdexcept>

namespace shoal::host {
namespace {

class AlarmTest : public ::testing::Test {
protected:
    asio::io_context loop;
    std::chrono::steady_clock::time_point due = std::chrono::steady_clock::now();
    Alarm first{loop};
    std::optional<Alarm> second{loop};
    int calls = 0;
};

TEST_F(AlarmTest, CallsOnceAndMayBeSetAnewMeanwhile) {
    first.set_at(due, [&] {
        ++calls;
        first.set_at(due, [&] { ++calls; });
    });
    loop.run();
    EXPECT_EQ(calls, 2);
}

TEST(Period, EndsTogetherWithThePeriodsThatDivideIt) {
    const auto start = std::chrono::steady_clock::now();
    const auto second = period_end(std::chrono::seconds{1});
    const auto minute = period_end(std::chrono::minutes{1});
    EXPECT_GT(second, start);
    EXPECT_LE(minute, std::chrono::steady_clock::now() + std::chrono::minutes{1});
    EXPECT_EQ(((minute - second) % std::chrono::seconds{1}).count(), 0);
}

// Both have come due when the first is heard: that is what makes it more than asio's own timer.
TEST_F(AlarmTest, IsSilentOnceItsOwnerIsGone) {
    first.set_at(due, [&] { second.reset(); });
    second->set_at(due, [&] { ++calls; });
    loop.run();
    EXPECT_EQ(calls, 0);
}

TEST_F(AlarmTest, IsSilentOnceItIsCalledOff) {
    first.set_at(due, [&] { second->call_off(); });
    second->set_at(due, [&] { ++calls; });
    loop.run();
    EXPECT_EQ(calls, 0);
}

// Most work of a timer sets the next one at its end.
TEST_F(AlarmTest, TriesAgainWhatThrew) {
    first.set_at(due, [&] {
        if (++calls == 1) throw std::runtime_error{"broken"};
    });
    loop.run();
    EXPECT_EQ(calls, 2);
}

TEST_F(AlarmTest, LeavesAloneWhatThrewAndIsGoneOrSetAnew) {
    first.set_at(due, [&] {
        first.set_at(due, [&] { ++calls; });
        throw std::runtime_error{"broken"};
    });
    second->set_at(due, [&] {
        second.reset();
        throw std::runtime_error{"broken"};
    });
    loop.run();
    EXPECT_EQ(calls, 1);
}

}  // namespace
}  // namespace shoal::host
