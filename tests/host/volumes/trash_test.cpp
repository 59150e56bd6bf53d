#include "node/volumes/trash.h"

#include "node/volumes/directories.h"
#include "tests/support/folder.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace shoal::host::volumes {
namespace {

TEST(Trash, KeepsDirectoriesWithContentForSevenDays) {
    const tests::Folder folder;
    const std::string root = folder.path();
    const TrashEntry full{{"shop.data", 2}, WallTime{1000}};
    const TrashEntry unused{{"unused", 0}, WallTime{1000}};
    std::filesystem::create_directories(path_of(root, full.volume) + "/rows");
    std::filesystem::create_directories(path_of(root, unused.volume) + "/lost+found");
    ASSERT_TRUE(move_to_trash(root, full));
    ASSERT_TRUE(move_to_trash(root, unused));
    EXPECT_TRUE(list(root).empty());
    ASSERT_EQ(list_trash(root).size(), 1U);
    EXPECT_EQ(list_trash(root).front().volume, full.volume);
    const std::chrono::days week{7};
    const std::chrono::minutes part{30};
    EXPECT_TRUE(prune_trash(root, WallTime{2000}, week).empty()) << "its age begins now";
    EXPECT_TRUE(prune_trash(root, WallTime{2000}, part).empty());
    EXPECT_TRUE(std::filesystem::exists(full.path(root) + "/rows"));
    EXPECT_EQ(prune_trash(root, WallTime{2000}, week - part).size(), 1U);
    EXPECT_EQ(names_in(root), std::vector<std::string>{".trash"});
    EXPECT_TRUE(list_trash(root).empty());
}

TEST(Trash, GivesWayOnAFullDiskAfterAnHour) {
    const TrashEntry entry{{"data", 0}, WallTime{}};
    EXPECT_FALSE(entry.is_due(WallTime{kTrashKeptMs - 1}, kTrashKeptMs - 1, 0.21));
    EXPECT_FALSE(entry.is_due(WallTime{3'599'999}, 0, 0.19));
    EXPECT_TRUE(entry.is_due(WallTime{3'600'000}, 0, 0.19));
}

TEST(Trash, OutlastsAClockThatIsAhead) {
    const TrashEntry entry{{"data", 0}, WallTime{}};
    EXPECT_FALSE(entry.is_due(WallTime{50 * kTrashKeptMs}, 60'000, 0.5));
}

TEST(Trash, RefusesMalformedNames) {
    for (const char* name : {"", "@", ".@", "a@1", "a.0", "../a.0@1", "a.00@1", "a.0@-1", "a.x@1",
                             "a.0@9223372036854775807"}) {
        EXPECT_FALSE(TrashEntry::parse(name)) << name;
    }
}

}  // namespace
}  // namespace shoal::host::volumes
