// The parts of mounting a share that need no server. A plain directory stands in for the share.
#include "node/containerd/mounts/share_content.h"

#include "node/containerd/mounts/share_child.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

namespace shoal::host::ctrd {
namespace {

namespace fs = std::filesystem;

class ShareContent : public testing::Test {
protected:
    void SetUp() override {
        auto name = (fs::temp_directory_path() / "share-XXXXXX").string();
        ASSERT_NE(::mkdtemp(name.data()), nullptr);
        root_ = name;
        for (const char* directory : {"share", "outside", "upper/data", "lower/data/sub"}) {
            fs::create_directories(root_ / directory);
        }
        for (const char* file :
             {"upper/data/a", "lower/data/a", "lower/data/gone", "lower/data/sub/b"}) {
            std::ofstream{root_ / file} << file;
        }
        ASSERT_EQ(::mknod((root_ / "upper/data/gone").c_str(), S_IFCHR, 0), 0);
        fs::create_symlink("sub/b", root_ / "upper/data/link");
    }

    void TearDown() override { fs::remove_all(root_); }

    Result<std::string> fill(const std::function<void()>& on_progress = [] {}) const {
        return fill_share({.layers = {root_ / "upper", root_ / "lower"},
                           .path = "/data",
                           .directory = root_ / "share",
                           .on_progress = on_progress,
                           .marker_timeout = std::chrono::seconds{0}});
    }

    [[nodiscard]] std::string content_of(const char* file) const {
        std::string out;
        std::ifstream{root_ / "share" / file} >> out;
        return out;
    }

    fs::path root_;
};

TEST_F(ShareContent, AnEmptyShareGetsWhatTheContainerWouldSee) {
    fs::permissions(root_ / "upper/data/a", fs::perms::all);
    EXPECT_EQ(fill().value(), "");
    EXPECT_EQ(content_of("a"), "upper/data/a");
    EXPECT_EQ(content_of("link"), "lower/data/sub/b");
    EXPECT_EQ(fs::status(root_ / "share/a").permissions(), fs::perms::all);
    EXPECT_EQ(std::distance(fs::directory_iterator{root_ / "share"}, {}), 3);
}

TEST_F(ShareContent, AShareWithAnyFileStaysAsItIs) {
    std::ofstream{root_ / "share/gone"} << "theirs";
    fs::permissions(root_ / "share", fs::perms::all);
    EXPECT_EQ(fill().value(), "");
    EXPECT_EQ(content_of("gone"), "theirs");
    EXPECT_EQ(fs::status(root_ / "share").permissions(), fs::perms::all);
    EXPECT_EQ(std::distance(fs::directory_iterator{root_ / "share"}, {}), 1);
}

TEST_F(ShareContent, AFileThatAppearsMeanwhileIsKeptAndHalfACopyIsNotUsed) {
    EXPECT_FALSE(fill([&] {
        if (fs::exists(root_ / "share" / kFillMarker)) std::ofstream{root_ / "share/a"} << "theirs";
    }));
    EXPECT_EQ(content_of("a"), "theirs");
    const auto again = fill();
    ASSERT_FALSE(again);
    EXPECT_EQ(again.error().code, Errc::Conflict);
}

TEST_F(ShareContent, ALinkThatAppearsMeanwhileIsNotFollowed) {
    EXPECT_TRUE(fill([&] {
        if (!fs::is_directory(fs::symlink_status(root_ / "share/sub"))) return;
        fs::rename(root_ / "share/sub", root_ / "share/moved");
        fs::create_symlink(root_ / "outside", root_ / "share/sub");
    }));
    EXPECT_EQ(content_of("moved/b"), "lower/data/sub/b");
    EXPECT_TRUE(fs::is_empty(root_ / "outside"));
}

TEST(ShareOptions, BecomeFlagsAndOneAddress) {
    const job::Mount share{.kind = job::MountKind::Share,
                           .options = "ro,,addr=nas,noatime,password=a,,b,soft"};
    const auto options = kernel_options(share, "192.0.2.1");
    EXPECT_EQ(options.flags,
              static_cast<unsigned long>(MS_NOSUID | MS_NODEV | MS_RDONLY | MS_NOATIME));
    EXPECT_EQ(options.data, "addr=192.0.2.1,password=a,,b,soft");
}

}  // namespace
}  // namespace shoal::host::ctrd
