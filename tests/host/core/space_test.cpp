// When a disk counts as nearly full.
#include "node/host/core/space_watch.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace shoal::host {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

TEST(Space, IsLowBelowFivePerCentAndWellAgainAboveSix) {
    EXPECT_EQ(low_sentence({{"/a", 5.0}, {"/b", 50}}, false), "");
    EXPECT_EQ(low_sentence({{"/a", 50}, {"/b", 4.9}}, false), "has less than 5 % free at /b");
    EXPECT_EQ(low_sentence({{"/a", 5.5}}, true), "has less than 6 % free at /a");
    EXPECT_EQ(low_sentence({{"/a", 6.0}}, true), "");
    EXPECT_EQ(low_sentence({}, false), "");
}

TEST(Space, IsEnoughForSpareCopiesFromTwentyPerCent) {
    EXPECT_TRUE(are_roomy({{"/a", 20}, {"/b", 90}}));
    EXPECT_FALSE(are_roomy({{"/a", 19.9}, {"/b", 90}}));
    EXPECT_FALSE(are_roomy({{"/a", 90}, {"/b", 19.9}}));
}

TEST(Space, IsFillingBelowTenPerCentUntilTwelveAreFree) {
    api::DiskUsage disk{.use = "data", .size_bytes = 4000ULL << 30U};  // It counts as 100 GiB.
    const auto warning_at = [&](std::uint64_t gib) {
        const auto previous = disk;
        disk.free_bytes = gib << 30U;
        mark_shortages(disk, previous);
        return filling_warning({disk});
    };
    EXPECT_EQ(warning_at(10), "");
    EXPECT_EQ(warning_at(9), "running out of disk space for data");
    disk.inodes = 100;
    EXPECT_EQ(warning_at(11), "running out of disk space for data, and of inodes for data");
    EXPECT_EQ(warning_at(12), "running out of inodes for data");
}

TEST(Space, MemoryIsShortBelowTenPerCentUntilFifteenAreAvailable) {
    constexpr std::uint64_t kTebibyte = 1ULL << 40U;
    EXPECT_FALSE(is_memory_short({1000, 100}, 2000, false));
    EXPECT_TRUE(is_memory_short({1000, 99}, 2000, false));
    EXPECT_TRUE(is_memory_short({1000, 149}, 2000, true));
    EXPECT_FALSE(is_memory_short({1000, 150}, 2000, true));
    EXPECT_FALSE(is_memory_short({1000, 50}, 200, false)) << "a small node on a large host";
    EXPECT_FALSE(is_memory_short({kTebibyte, 4ULL << 30U}, kTebibyte, false));
    EXPECT_FALSE(is_memory_short({}, 2000, true)) << "not known";
}

class Watched : public ::testing::Test {
protected:
    using Moment = SpaceWatch::Moment;

    SpaceWatch watch(std::vector<WatchedFolder> folders) {
        return {loop_, disks_,
                SpaceWatch::World{.folders = [folders = std::move(folders)] { return folders; },
                                  .changed = [this](const auto& wrong) { told_.push_back(wrong); },
                                  .oldest_write = [this] { return oldest_write_; }}};
    }

    // Until a disk has answered whatever was asked of it.
    void all_answer(const std::string& place) {
        bool over = false;
        disks_->run(
            {place, "coming last"}, []() -> Result<int> { return 0; },
            [&](const auto&) { over = true; });
        while (!over) {
            loop_.run_one();
        }
    }

    asio::io_context loop_;
    std::shared_ptr<Disks> disks_ = std::make_shared<Disks>(loop_.get_executor());
    std::optional<Moment> oldest_write_;
    std::vector<std::string> told_;
};

TEST_F(Watched, FoldersThatCannotBeAskedArePassedOver) {
    auto space = watch({{}, {"/nonexistent"}, {"/proc"}});
    space.begin();
    all_answer("space at /proc");
    EXPECT_THAT(told_, IsEmpty());
    EXPECT_FALSE(space.is_short());
}

TEST_F(Watched, DisksThatDoNotAnswerAreToldOnceAndOnceTheyDo) {
    std::promise<void> answer;
    const auto hang = [answers = answer.get_future().share()]() -> Result<void> {
        answers.wait();
        return {};
    };
    const shoal::tests::Folder folder;
    const auto path = folder.path().string();
    disks_->run({"space at " + path, "hanging"}, hang, [](const auto&) {});
    auto space = watch({{path}});
    const auto now = std::chrono::steady_clock::now();
    space.begin();
    EXPECT_THAT(told_, IsEmpty());
    space.judge(now + SpaceWatch::kPatience * 2);
    space.judge(now + SpaceWatch::kPatience * 3);
    EXPECT_THAT(told_, ElementsAre("waits for the disk of " + path));
    answer.set_value();
    all_answer("space at " + path);
    EXPECT_EQ(told_.size(), 2U);
    EXPECT_NE(told_.back(), told_.front()) << "well, or full as this machine is";
}

TEST_F(Watched, AJournalThatWaitsForItsDiskIsTold) {
    auto space = watch({});
    const auto now = std::chrono::steady_clock::now();
    oldest_write_ = now;
    space.judge(now + std::chrono::seconds{1});
    EXPECT_THAT(told_, IsEmpty());
    space.judge(now + SpaceWatch::kPatience);
    EXPECT_THAT(told_, ElementsAre("waits for its disk to take a write"));
    oldest_write_.reset();
    space.judge(now + SpaceWatch::kPatience);
    EXPECT_THAT(told_, ElementsAre("waits for its disk to take a write", ""));
}

}  // namespace
}  // namespace shoal::host
