// What of an image is seen over its layers, and what a new volume takes from it.
#include "node/containerd/common/root_paths.h"

#include "node/containerd/mounts/root_files.h"
#include "node/containerd/mounts/root_folder.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <string>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>
#include <vector>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Three layers; "2" is the topmost.
class Root : public ::testing::Test {
protected:
    void SetUp() override { ASSERT_EQ(::geteuid(), 0U) << "layers have owners and devices"; }

    void write(const std::string& path, const std::string& text) const {
        fs::create_directories((folder_.path() / path).parent_path());
        std::ofstream{folder_.path() / path} << text;
    }

    void link(const std::string& path, const std::string& target) const {
        fs::create_directories((folder_.path() / path).parent_path());
        fs::create_symlink(target, folder_.path() / path);
    }

    void white_out(const std::string& path) const {
        fs::create_directories((folder_.path() / path).parent_path());
        ASSERT_EQ(::mknod((folder_.path() / path).c_str(), S_IFCHR, makedev(0, 0)), 0);
    }

    void own(const std::string& path, uid_t user, mode_t mode) const {
        const auto place = (folder_.path() / path).string();
        ASSERT_EQ(::chown(place.c_str(), user, user), 0);
        ASSERT_EQ(::chmod(place.c_str(), mode), 0);
    }

    [[nodiscard]] Mounts mounts() const {
        const auto at = folder_.path().string();
        return {{.type = "overlay",
                 .source = "overlay",
                 .options = {"upperdir=" + at + "/upper",
                             "lowerdir=" + at + "/2:" + at + "/1:" + at + "/0"}}};
    }

    [[nodiscard]] std::string text(const std::string& path) const {
        return read_root_file(mounts(), path);
    }

    [[nodiscard]] struct stat filled_with(const FirstContent& content) const {
        const auto into = (folder_.path() / "volume").string();
        fs::remove_all(into);
        fs::create_directory(into);
        const auto done = fill_from_root(mounts(), content, into);
        EXPECT_TRUE(done) << done.error().detail;

        struct stat facts {};

        EXPECT_EQ(::stat(into.c_str(), &facts), 0);
        return facts;
    }

    [[nodiscard]] std::vector<std::string> names() const {
        std::vector<std::string> out;
        for (const auto& entry : fs::recursive_directory_iterator{folder_.path() / "volume"}) {
            out.push_back(entry.path().lexically_relative(folder_.path() / "volume"));
        }
        std::sort(out.begin(), out.end());
        return out;
    }

    tests::Folder folder_;
};

// As images of Nix have it: all of /etc leads into the store, which may be in any layer.
TEST_F(Root, FollowsLinksFromLayerToLayerAsTheyLeadInside) {
    write("0/store/passwd", "fish");
    link("1/etc/passwd", "/store/passwd");
    link("2/run", "etc/../etc");
    EXPECT_EQ(text("etc/passwd"), "fish");
    EXPECT_EQ(text("/run/passwd"), "fish");
    link("2/loop", "/loop");
    EXPECT_EQ(text("loop"), "");
    std::string way;
    for (int i = 0; i < 1000; ++i) {
        way += "store/../";
    }
    EXPECT_EQ(text(way + "store/passwd"), "") << "the agent waits for the answer";
}

TEST_F(Root, NeverReadsTheHostsFiles) {
    write("secret", "of the host");
    write("1/secret", "of the image");
    link("0/out", "../../../../secret");
    link("0/host", (folder_.path() / "secret").string());
    EXPECT_EQ(text("out"), "of the image") << "above the root is the root";
    EXPECT_EQ(text("host"), "");
    EXPECT_EQ(text("../secret"), "of the image");
}

TEST_F(Root, HasNothingThatALaterLayerTookAway) {
    write("0/etc/passwd", "old");
    white_out("1/etc/passwd");
    EXPECT_EQ(text("etc/passwd"), "");
    write("0/data/old", "");
    white_out("1/data");
    write("2/data/new", "");
    (void)filled_with({.path = "/data"});
    EXPECT_THAT(names(), ElementsAre("new"));
}

TEST_F(Root, GivesAVolumeItsFolderWithOwnersModesAndAttributes) {
    write("0/var/lib/db/file", "kept");
    own("0/var/lib/db", 77, 02750);
    own("0/var/lib/db/file", 78, 0640);
    const std::string value = "blue";
    ASSERT_EQ(::setxattr((folder_.path() / "0/var/lib/db/file").c_str(), "trusted.not", "x", 1, 0),
              0);
    const bool takes_attributes = ::setxattr((folder_.path() / "0/var/lib/db/file").c_str(),
                                             "user.colour", value.data(), value.size(), 0) == 0;
    link("1/data", "var/lib/db");
    const auto facts = filled_with({.path = "/data"});
    EXPECT_EQ(facts.st_uid, 77U);
    EXPECT_EQ(facts.st_mode & 07777U, 02750U);
    EXPECT_THAT(names(), ElementsAre("file"));
    std::array<char, 16> got{};
    const auto file = (folder_.path() / "volume/file").string();
    const auto size = ::getxattr(file.c_str(), "user.colour", got.data(), got.size());
    if (takes_attributes) {
        EXPECT_EQ(std::string(got.data(), size > 0 ? static_cast<std::size_t>(size) : 0), value);
    }
    EXPECT_LT(::getxattr(file.c_str(), "trusted.not", got.data(), got.size()), 0);
    const auto bare = filled_with({.path = "/data", .copy = false});
    EXPECT_EQ(bare.st_uid, 77U);
    EXPECT_THAT(names(), IsEmpty());
}

TEST_F(Root, GivesAVolumeToItsUserWhereTheImageHasNoFolder) {
    fs::create_directories(folder_.path() / "0");
    const auto facts = filled_with({.path = "/srv/notes", .user = {.uid = 1234, .gid = 77}});
    EXPECT_EQ(facts.st_uid, 1234U);
    EXPECT_EQ(facts.st_gid, 77U);
}

}  // namespace
}  // namespace shoal::host::ctrd
