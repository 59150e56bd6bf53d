// Work that may wait for a disk: in order where it has to be, and never in the way of anything
// else.
#include "node/platform/sys/disks.h"

#include <asio/io_context.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

namespace shoal::host {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

// A disk that does not answer before the test lets it.
class DeadDisk {
public:
    DeadDisk() : answers_(answer_.get_future().share()) {}

    [[nodiscard]] std::function<Result<int>()> read() const {
        return [answers = answers_]() -> Result<int> {
            answers.wait();
            return 0;
        };
    }

    void revive() { answer_.set_value(); }

private:
    std::promise<void> answer_;
    std::shared_future<void> answers_;
};

class DisksTest : public ::testing::Test {
protected:
    // Notes what came of it.
    auto note(std::string name) {
        return [this, name = std::move(name)](const Result<int>& got) {
            said_.push_back(name + (got ? "" : ": " + got.error().detail));
        };
    }

    // Until so much was noted.
    void turn(std::size_t count) {
        while (said_.size() < count && loop_.run_one() > 0) {
        }
    }

    asio::io_context loop_;
    Disks disks_{loop_.get_executor()};
    std::vector<std::string> said_;
};

TEST_F(DisksTest, IsDoneElsewhereAndAnsweredOnTheLoop) {
    std::thread::id worked;
    std::thread::id answered;
    const auto work = [&]() -> Result<int> {
        worked = std::this_thread::get_id();
        return 7;
    };
    int out = 0;
    disks_.run({"/a", "reading"}, work, [&](const Result<int>& got) {
        answered = std::this_thread::get_id();
        out = *got;
    });
    loop_.run();
    EXPECT_EQ(out, 7);
    EXPECT_EQ(answered, std::this_thread::get_id());
    EXPECT_NE(worked, answered);
}

TEST_F(DisksTest, OfOnePlaceIsDoneInOrder) {
    DeadDisk disk;
    std::vector<int> order;  // by one thread after the other
    disks_.run({"/a", "reading"}, disk.read(), note("first"));
    for (int i = 0; i < 3; ++i) {
        const auto work = [&order, i]() -> Result<int> {
            order.push_back(i);
            return i;
        };
        disks_.run({"/a", "reading"}, work, note(std::to_string(i)));
    }
    disk.revive();
    loop_.run();
    EXPECT_THAT(order, ElementsAre(0, 1, 2));
    EXPECT_THAT(said_, ElementsAre("first", "0", "1", "2"));
}

TEST_F(DisksTest, OfOnePlaceDoesNotWaitForAnother) {
    DeadDisk disk;
    disks_.run({"/dead", "reading"}, disk.read(), note("dead"));
    disks_.run(
        {"/well", "reading"}, []() -> Result<int> { return 0; }, note("well"));
    turn(1);
    EXPECT_THAT(said_, ElementsAre("well"));
    disk.revive();
    loop_.run();
    EXPECT_THAT(said_, ElementsAre("well", "dead"));
}

TEST_F(DisksTest, IsGivenUpAfterAWhileIfSomebodyCannotWait) {
    DeadDisk disk;
    disks_.run({"/dead", "reading", std::chrono::milliseconds{1}}, disk.read(), note("late"));
    turn(1);
    EXPECT_THAT(said_, ElementsAre("late: reading: the disk of /dead does not answer"));
    disk.revive();
    loop_.run();
    EXPECT_EQ(said_.size(), 1U) << "answered once";
}

TEST_F(DisksTest, ThatThrowsIsAnsweredAllTheSame) {
    const auto work = []() -> Result<int> { throw std::runtime_error{"odd"}; };
    disks_.run({"/a", "reading"}, work, note("it"));
    loop_.run();
    ASSERT_EQ(said_.size(), 1U);
    EXPECT_THAT(said_.front(), HasSubstr("reading failed"));
}

TEST_F(DisksTest, ThatHangsHoldsUpNoEnd) {
    DeadDisk disk;
    const auto asker = std::make_shared<int>(0);
    disks_.run({"/dead", "reading"}, disk.read(), [asker](const Result<int>&) { ++*asker; });
    disks_.run({"/dead", "reading"}, disk.read(), [asker](const Result<int>&) { ++*asker; });
    disks_.close();
    EXPECT_EQ(asker.use_count(), 1) << "who asked is let go of";
    EXPECT_EQ(Disks::busy(), 1U);
    disks_.run({"/a", "reading"}, disk.read(), [asker](const Result<int>&) { ++*asker; });
    disk.revive();
    loop_.run();
    EXPECT_EQ(*asker, 0);
    while (Disks::busy() > 0) {
        std::this_thread::yield();
    }
}

}  // namespace
}  // namespace shoal::host
