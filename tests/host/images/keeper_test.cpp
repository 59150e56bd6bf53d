// What images take on a disk, and what goes with those that nobody needs.
#include "node/images/keeper.h"

#include "tests/host/images/fake_images.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <optional>

namespace shoal::host::images {
namespace {

using ::testing::UnorderedElementsAre;

class DiskUse : public ::testing::Test {
protected:
    DiskUse() {
        (void)lone_.starts();
        // One layer of 1000 bytes is in all of them.
        images_.held = {held_image({{'a', 1}, {'d', 20}, {'f', 1000}}),
                        held_image({{'b', 2}, {'e', 300}, {'f', 1000}}),
                        held_image({{'c', 4}, {'f', 1000}})};
        keeper_.look({});
    }

    // As `image ls` tells it.
    std::int64_t on_disk() { return disk_use(lone_.agent())[lone_.self()]; }

    Keeper::Pruned prune() {
        std::optional<Result<Keeper::Pruned>> out;
        keeper_.prune([&](Result<Keeper::Pruned> gone) { out = std::move(gone); });
        return out.value().value();
    }

    asio::io_context loop_;
    agent::Lone lone_;
    FakeImages images_;
    bool is_short_ = false;
    Keeper keeper_{loop_,
                   lone_.agent(),
                   images_,
                   {.keep_at_least = std::chrono::milliseconds{0}},
                   {.tell = [this](agent::HostFacts news) { (void)lone_.synced(lone_.step(news)); },
                    .log = [](const std::string& /*line*/) {},
                    .is_short_of_space = [this] { return is_short_; }}};
};

TEST_F(DiskUse, FreesWhatTheDiskHeldOfWhatNobodyNeeds) {
    EXPECT_EQ(on_disk(), 1327) << "what images share is there once";
    (void)lone_.submits(agent::job(1, images_.held[1].names[0]));
    const auto pruned = prune();
    EXPECT_THAT(pruned.digests, UnorderedElementsAre(digest_of('a'), digest_of('c')));
    EXPECT_EQ(pruned.bytes, 25) << "what the third has as well stays";
    EXPECT_EQ(on_disk(), 1302);
}

TEST_F(DiskUse, RemovesUnusedImagesOnceTheDiskIsShortAlthoughTheClusterIsUnchanged) {
    keeper_.begin();
    EXPECT_EQ(images_.held.size(), 3U);
    is_short_ = true;
    keeper_.begin();
    EXPECT_EQ(images_.held.size(), 0U);
}

TEST_F(DiskUse, FreesWhatImagesShareWithTheLastOfThem) {
    EXPECT_EQ(prune().bytes, 1327);
    EXPECT_EQ(on_disk(), 0);
}

TEST_F(DiskUse, CountsAnImageThatIsListedWhileItGoes) {
    images_.while_removing = [this] { keeper_.look({}); };
    EXPECT_EQ(prune().bytes, 1327);
}

}  // namespace
}  // namespace shoal::host::images
