#include "node/host/copies/copy_files.h"

#include "node/volumes/directories.h"
#include "tests/support/folder.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace shoal::host::copies {
namespace {

namespace fs = std::filesystem;

struct CopyFiles : ::testing::Test {
    tests::Folder folder;
    std::string root = folder.path().string() + "/volumes";
    Volumes ids{{"data.v1", 0}, {"log", 2}};
};

TEST_F(CopyFiles, NothingIsInstalledIfAVolumeIsMissing) {
    fs::create_directories(copy_path(root, 1, ids[0]));
    EXPECT_FALSE(install(root, 1, ids, 2));
    EXPECT_TRUE(volumes::list(root).empty());
}

TEST_F(CopyFiles, AnInstallationKeepsDataThatIsInItsWayAndCanBeRepeated) {
    for (const auto& id : ids) {
        fs::create_directories(fs::path{copy_path(root, 1, id)} / "new");
        fs::create_directories(volumes::path_of(root, id));
    }
    fs::create_directories(volumes::path_of(root, ids[0]) + "/old");
    ASSERT_TRUE(install(root, 1, ids, 2));
    ASSERT_TRUE(install(root, 1, ids, 3));
    EXPECT_TRUE(fs::exists(volumes::path_of(root, ids[0]) + "/new"));
    EXPECT_TRUE(fs::exists(copy_path(root, 2, ids[0]) + "/old"));
    const auto found = list_copies(root);
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].volumes, Volumes{ids[0]});
    EXPECT_TRUE(found[0].displaced);
}

TEST_F(CopyFiles, AHostDirectoryIsSetAsideAsALinkAndAMissingVolumeIsSkipped) {
    const auto host_directory = folder.path() / "host";
    ASSERT_TRUE(volumes::link(root, ids[0], host_directory));
    ASSERT_TRUE(set_aside(root, 1, ids, 2));
    ASSERT_TRUE(set_aside(root, 1, ids, 3));
    EXPECT_EQ(fs::read_symlink(copy_path(root, 1, ids[0])), host_directory);
    EXPECT_TRUE(volumes::list(root).empty());
    EXPECT_EQ(fs::status(copies_path(root)).permissions(), fs::perms::owner_all);
}

TEST_F(CopyFiles, TheCopyOfAHostFileBecomesAVolume) {
    fs::create_directories(copy_path(root, 1, ids[0]));
    std::ofstream{copy_path(root, 1, ids[1])} << "rows";
    ASSERT_TRUE(install(root, 1, ids, 2));
    EXPECT_EQ(volumes::list(root), ids);
}

TEST_F(CopyFiles, AnIndexGoesWithItsCopyOrItsVolume) {
    const auto wanted = make_index(root, "wanted", {ids[0]}, "").value();
    const auto local = make_index(root, "local", {ids[1]}, root).value();
    const auto orphan = make_index(root, "orphan", ids, root + "/gone").value();
    EXPECT_TRUE(prune_indexes(root, {"wanted"}));
    EXPECT_FALSE(fs::exists(orphan));
    EXPECT_TRUE(fs::exists(local));
    ASSERT_TRUE(remove_indexes_of(root, ids[1]));
    EXPECT_TRUE(fs::exists(wanted));
    EXPECT_FALSE(prune_indexes(root, {}));
}

}  // namespace
}  // namespace shoal::host::copies
