// Work that keeps the loop too long is told by its name.
#include "node/platform/sys/turn.h"

#include "node/platform/sys/contain.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <thread>
#include <vector>

namespace shoal::host {
namespace {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class TurnTest : public ::testing::Test {
protected:
    TurnWatch::Moment now_{};
    std::vector<std::string> said_;
    TurnWatch watch_{{.now = [this] { return now_; },
                      .say = [this](auto, const std::string&,
                                    const std::string& line) { said_.push_back(line); }}};
};

TEST_F(TurnTest, ThatIsShortIsNoNews) {
    contain("a timer", [&] { now_ += milliseconds{99}; });
    EXPECT_THAT(said_, IsEmpty());
}

TEST_F(TurnTest, ThatIsLongIsToldWithAllItWasPartOf) {
    {
        const Turn request{"a request", "GET /v1/a\nforged"};
        now_ += milliseconds{50};
        contain("a step", [&] { now_ += milliseconds{100}; });
        now_ += milliseconds{49};
    }
    EXPECT_THAT(said_, ElementsAre("a step, in a request (GET /v1/a?forged) took 100 ms, during "
                                   "which this node could not process messages"));
}

TEST_F(TurnTest, IsTheirFaultWhoWereSlowThemselves) {
    {
        const Turn request{"a request"};
        contain("a step", [&] { now_ += milliseconds{300}; });
        now_ += milliseconds{120};
    }
    EXPECT_THAT(
        said_,
        ElementsAre(
            "a step, in a request took 300 ms, during which this node could not process messages",
            "a request took 120 ms, during which this node could not process messages"));
}

TEST_F(TurnTest, OfOtherThreadsIsTheirOwnAffair) {
    std::thread{[&] { contain("reading logs", [&] { now_ += milliseconds{500}; }); }}.join();
    EXPECT_THAT(said_, IsEmpty());
}

}  // namespace
}  // namespace shoal::host
