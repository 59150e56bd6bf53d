// The directories of volumes: whole or not at all.
#include "node/volumes/directories.h"
#include "node/volumes/identity.h"
#include "node/volumes/keeper.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::volumes {
namespace {

using job::VolumeId;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

const VolumeId kData{"shop_data", 0};

struct Directories : testing::Test {
    tests::Folder folder;
    std::string root = folder.path().string() + "/volumes";
};

TEST_F(Directories, AreMadeOnceAndKeepWhatIsInThem) {
    ASSERT_TRUE(make(root, kData, {}));
    const auto path = path_of(root, kData);

    struct stat facts {};

    ASSERT_EQ(::stat(path.c_str(), &facts), 0);
    EXPECT_EQ(facts.st_mode & 07777U, 0755U);
    std::ofstream{path + "/file"} << "kept";
    ASSERT_TRUE(make(root, kData, [](const std::string&) -> Result<void> {
        return fail(Errc::Io, "asked although it is there");
    }));
    EXPECT_TRUE(std::filesystem::exists(path + "/file"));
    EXPECT_THAT(list(root), ElementsAre(kData));
}

TEST_F(Directories, DoNotLeadToAHostDirectoryThatARestoreHasReplaced) {
    const auto data = folder.path().string() + "/srv/data";
    ASSERT_TRUE(link(root, kData, data));
    const placement::VolumeRecord earlier{.path = data, .directory = directory_state(data)};
    EXPECT_EQ(examine(root, kData, earlier).path, data);
    EXPECT_EQ(examine(root, kData, {.version = 2, .directory = {7}}).directory.fingerprint, 0U);
    EXPECT_TRUE(std::filesystem::is_directory(data));
}

TEST_F(Directories, MayBeFoldersOfTheHostWhichAreMadeAndNeverRemoved) {
    const auto data = folder.path().string() + "/srv/new/data";
    ASSERT_TRUE(link(root, kData, data));
    EXPECT_TRUE(std::filesystem::is_directory(data));
    EXPECT_EQ(linked_to(root, kData), data);
    EXPECT_THAT(list(root), ElementsAre(kData));
    std::ofstream{data + "/file"} << "kept";
    EXPECT_EQ(std::filesystem::file_size(path_of(root, kData) + "/file"), 4U);
    ASSERT_TRUE(link(root, kData, data)) << "the same again";
    EXPECT_EQ(link(root, kData, "/srv").error().code, Errc::Conflict);
    ASSERT_TRUE(remove(root, kData));
    empty(root);
    EXPECT_FALSE(is_there(root, kData));
    EXPECT_TRUE(std::filesystem::exists(data + "/file"));
}

// As that of a disk that is not mounted: an empty one in its place would look like lost data.
TEST_F(Directories, OfTheHostAreNotMadeAgain) {
    const auto data = folder.path().string() + "/usb";
    ASSERT_TRUE(link(root, kData, data));
    std::filesystem::remove(data);
    EXPECT_TRUE(is_there(root, kData));
    ASSERT_TRUE(make(root, kData, {}));
    EXPECT_FALSE(std::filesystem::exists(data));
}

TEST_F(Directories, AreNotThereUntilTheyAreFilled) {
    const auto cut_short = [&](const std::string& half) -> Result<void> {
        std::ofstream{half + "/half"} << "half";
        EXPECT_FALSE(is_there(root, kData));
        return fail(Errc::Full, "no space");
    };
    EXPECT_FALSE(make(root, kData, cut_short));
    EXPECT_FALSE(is_there(root, kData));
    ASSERT_TRUE(make(root, kData, {}));
    EXPECT_FALSE(std::filesystem::exists(path_of(root, kData) + "/half"));
}

TEST_F(Directories, AreUntouchedUntilSomebodyWritesInThemOrIsGivenThem) {
    EXPECT_FALSE(is_untouched(root, kData)) << "there is none";
    ASSERT_TRUE(make(root, kData, {}));
    const auto path = path_of(root, kData);
    EXPECT_EQ(is_untouched(root, kData), ::geteuid() == 0);
    ASSERT_EQ(::chmod(path.c_str(), 0700), 0);
    EXPECT_FALSE(is_untouched(root, kData));
    ASSERT_EQ(::chmod(path.c_str(), 0755), 0);
    std::ofstream{path + "/file"} << "kept";
    EXPECT_FALSE(is_untouched(root, kData));
}

TEST_F(Directories, AreGoneAtOnceWhenRemoved) {
    ASSERT_TRUE(make(root, kData, {}));
    ASSERT_TRUE(make(root, {"shop_data", 1}, {}));
    ASSERT_TRUE(remove(root, kData));
    EXPECT_THAT(list(root), ElementsAre(VolumeId{"shop_data", 1}));
    ASSERT_TRUE(remove(root, kData)) << "again is fine";
}

TEST_F(Directories, KeepNothingOfWhatWasRemovedOrHalfMade) {
    const auto half = root + "/shop_data/.new-1";
    ASSERT_TRUE(make(root, kData, {}));
    std::filesystem::create_directories(half);
    std::ofstream{path_of(root, kData) + "/file"} << "old";
    EXPECT_THAT(list(root), ElementsAre(kData));
    EXPECT_FALSE(std::filesystem::exists(half));
    ASSERT_TRUE(remove(root, kData));
    empty(root);
    EXPECT_TRUE(std::filesystem::is_empty(root));
}

TEST_F(Directories, OfOtherNamesAreNoVolumes) {
    EXPECT_THAT(list(root), IsEmpty());
    for (const auto* name : {"/.hidden/0", "/data/007", "/data/x", "/data/-1"}) {
        std::filesystem::create_directories(root + name);
    }
    EXPECT_THAT(list(root), IsEmpty());
}

TEST_F(Directories, AreMeasuredByWhatTheyTakeOnTheDisk) {
    ASSERT_TRUE(make(root, kData, {}));
    std::ofstream{path_of(root, kData) + "/file"} << std::string(100'000, 'x') << std::flush;
    const auto size = size_of(root, kData);
    EXPECT_GE(size.bytes, 100'000U);
    EXPECT_TRUE(size.whole);
}

struct Kept : Directories {
    asio::io_context loop;
    std::shared_ptr<Disks> disks = std::make_shared<Disks>(loop.get_executor());
    Keeper keeper{loop, root, disks};

    Sizes measured() {
        std::optional<Sizes> out;
        keeper.measure({kData}, [&](const Sizes& sizes) { out = sizes; });
        while (!out && loop.run_one() > 0) {
        }
        return out.value_or(Sizes{});
    }
};

TEST_F(Kept, AreMeasuredAndAnsweredForWhateverTheDiskDoes) {
    ASSERT_TRUE(make(root, kData, {}));
    std::ofstream{path_of(root, kData) + "/file"} << std::string(100'000, 'x') << std::flush;
    EXPECT_GE(measured().at(kData).bytes, 100'000U);
}

TEST_F(Kept, OfADeadDiskAreToldWithoutTheirSize) {
    std::promise<void> answer;
    const auto hang = [answers = answer.get_future().share()]() -> Result<void> {
        answers.wait();
        return {};
    };
    disks->run({Keeper::place_of_sizes(root), "hanging"}, hang, [](const auto&) {});
    EXPECT_THAT(measured(), IsEmpty());
    answer.set_value();
}

TEST_F(Kept, AreGoneOnceThatIsSaid) {
    ASSERT_TRUE(make(root, kData, {}));
    bool there = true;
    keeper.remove(kData, [&](const Result<void>& gone) {
        EXPECT_TRUE(gone);
        EXPECT_FALSE(is_there(root, kData));
    });
    keeper.is_there(kData, [&](bool is) { there = is; });
    loop.run();
    EXPECT_FALSE(there);
    EXPECT_TRUE(std::filesystem::is_empty(root)) << "and nothing is left of it";
}

}  // namespace
}  // namespace shoal::host::volumes
