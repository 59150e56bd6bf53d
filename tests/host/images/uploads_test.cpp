// Archives on their way in, and files that know their digest.
#include "node/images/uploads.h"

#include "node/images/spool.h"
#include "node/runtime/oci/blob_file.h"
#include "node/runtime/oci/image.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

namespace shoal::host::images {
namespace {

using std::chrono::minutes;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class UploadsTest : public ::testing::Test {
protected:
    static std::string content(const std::string& path) {
        std::ifstream in{path};
        return {std::istreambuf_iterator<char>{in}, {}};
    }

    // Waits for whatever is to be done to files before.
    [[nodiscard]] std::size_t files() {
        turn();
        const std::filesystem::directory_iterator all{folder_.path()};
        return static_cast<std::size_t>(
            std::distance(std::filesystem::begin(all), std::filesystem::end(all)));
    }

    void turn() {
        loop_.restart();
        loop_.run();
    }

    Result<void> begin(const std::string& id) {
        Result<void> out = fail(Errc::Io, "not answered");
        uploads_.begin(id, now_, [&](Result<void> begun) { out = std::move(begun); });
        turn();
        return out;
    }

    Result<std::uint64_t> write(const std::string& id, std::uint64_t offset, std::string bytes) {
        Result<std::uint64_t> out = fail(Errc::Io, "not answered");
        uploads_.write(id, offset, std::move(bytes), now_,
                       [&](Result<std::uint64_t> size) { out = std::move(size); });
        turn();
        return out;
    }

    tests::Folder folder_;
    asio::io_context loop_;
    std::shared_ptr<Disks> disks_ = std::make_shared<Disks>(loop_.get_executor());
    Uploads::Moment now_{};
    Uploads uploads_{folder_.path().string(), {.open_max = 2}, disks_};
};

TEST_F(UploadsTest, GrowPieceByPieceAndTakeARepeatedOneOnce) {
    ASSERT_TRUE(begin("a1"));
    EXPECT_EQ(*write("a1", 0, "one"), 3U);
    EXPECT_EQ(*write("a1", 3, "two"), 6U);
    EXPECT_EQ(*write("a1", 3, "two"), 6U) << "its answer was lost";
    const auto apart = write("a1", 9, "x");
    ASSERT_FALSE(apart);
    EXPECT_EQ(apart.error().code, Errc::Conflict);
    EXPECT_THAT(apart.error().detail, HasSubstr("is at offset 6"));
    EXPECT_EQ(content(uploads_.find("a1")->path), "onetwo");
}

TEST_F(UploadsTest, TakeAPieceOnceThatComesAgainWhileItIsBeingWritten) {
    ASSERT_TRUE(begin("a1"));
    std::vector<std::uint64_t> sizes;
    const auto note = [&](const Result<std::uint64_t>& size) { sizes.push_back(size.value_or(0)); };
    uploads_.write("a1", 0, "one", now_, note);
    uploads_.write("a1", 0, "one", now_, note);
    uploads_.write("a1", 3, "two", now_, note);
    EXPECT_THAT(sizes, IsEmpty()) << "nobody waits for the disk here";
    turn();
    EXPECT_THAT(sizes, ElementsAre(3, 3, 6));
    EXPECT_EQ(content(uploads_.find("a1")->path), "onetwo");
}

TEST_F(UploadsTest, AreFewAndDoNotStayForEver) {
    ASSERT_TRUE(begin("a1"));
    ASSERT_TRUE(begin("a2"));
    const auto third = begin("a3");
    ASSERT_FALSE(third);
    EXPECT_EQ(third.error().code, Errc::Unavailable);
    now_ += minutes{15};
    EXPECT_TRUE(begin("a3"));
    EXPECT_EQ(uploads_.find("a1"), nullptr);
    EXPECT_EQ(files(), 1U);
}

TEST_F(UploadsTest, OfAClientThatFellSilentAreGivenUpWhoeverComesNext) {
    ASSERT_TRUE(begin("a1"));
    uploads_.expire(now_ + minutes{14});
    EXPECT_EQ(files(), 1U);
    uploads_.expire(now_ + minutes{15});
    EXPECT_EQ(files(), 0U);
}

TEST_F(UploadsTest, TellHowItWentAfterTheirBytesAreGone) {
    ASSERT_TRUE(begin("a1"));
    ASSERT_TRUE(write("a1", 0, "one"));
    EXPECT_FALSE(uploads_.is_loading());
    uploads_.find("a1")->state = Uploads::State::Loading;
    EXPECT_TRUE(uploads_.is_loading());
    EXPECT_FALSE(write("a1", 3, "more"));
    uploads_.drop("a1");
    EXPECT_NE(uploads_.find("a1"), nullptr) << "somebody reads it";
    uploads_.loaded("a1", std::vector<api::LoadedImage>{}, now_);
    EXPECT_EQ(uploads_.find("a1")->state, Uploads::State::Done);
    EXPECT_EQ(files(), 0U);
}

TEST_F(UploadsTest, OfAnEarlierLifeAreRemoved) {
    std::ofstream{folder_.path().string() + "/upload-77"} << "left";
    std::ofstream{folder_.path().string() + "/0123abcd"} << "half a blob, to go on with";
    const Uploads fresh{folder_.path().string(), {}, disks_};
    EXPECT_EQ(files(), 1U);
}

TEST(Spool, KeepsABlobAsLongAsSomebodyMayComeBackForTheRest) {
    namespace fs = std::filesystem;
    const tests::Folder folder;
    const auto now = fs::file_time_type::clock::now();
    for (const char* name : {"0123abcd", "4567abcd", "upload-77"}) {
        std::ofstream{folder.path() / name} << "half";
        fs::last_write_time(folder.path() / name, now - minutes{60});
    }
    fs::last_write_time(folder.path() / "4567abcd", now - minutes{59});
    remove_idle_blobs(folder.path().string(), minutes{60}, now);
    EXPECT_FALSE(fs::exists(folder.path() / "0123abcd"));
    EXPECT_TRUE(fs::exists(folder.path() / "4567abcd"));
    EXPECT_TRUE(fs::exists(folder.path() / "upload-77")) << "has a rule of its own";
    remove_idle_blobs(folder.path().string() + "/nowhere", minutes{60}, now);
}

TEST(BlobFiles, GoOnWhereTheyStoppedAndKnowTheirDigest) {
    const tests::Folder folder;
    const auto path = folder.path().string() + "/blob";
    {
        auto first = BlobFile::open(path);
        ASSERT_TRUE(first);
        ASSERT_TRUE(first->append("hello "));
    }
    auto second = BlobFile::open(path);
    ASSERT_TRUE(second);
    EXPECT_EQ(second->size(), 6U);
    while (*second->hash_some(4)) {
    }
    ASSERT_TRUE(second->append("fish"));
    EXPECT_EQ(second->digest(), oci::sha256("hello fish"));
    ASSERT_TRUE(second->restart());
    EXPECT_EQ(second->size(), 0U);
    EXPECT_EQ(second->digest(), oci::sha256(""));
}

TEST(BlobFiles, AreNoLinksAndNoFolders) {
    const tests::Folder folder;
    std::filesystem::create_symlink("/etc/passwd", folder.path().string() + "/link");
    EXPECT_FALSE(BlobFile::open(folder.path().string() + "/link"));
    EXPECT_FALSE(BlobFile::open(folder.path().string()));
}

}  // namespace
}  // namespace shoal::host::images
