// Output that a client reads whole: raw pages, rotation that waits for the client, and the marks
// that order the two streams.
#include "node/runtime/logs/attachment.h"
#include "node/runtime/logs/page.h"
#include "tests/host/logs/logs_folder.h"

#include <gtest/gtest.h>

namespace shoal::host::logs {
namespace {

class AttachedLogs : public ::testing::Test {
protected:
    [[nodiscard]] std::string folder() const { return folder_of(logs_.root(), container(0)); }

    [[nodiscard]] LogStream stream() const { return LogStream{logs_.path(container(0))}; }

    [[nodiscard]] std::string text_of(const Question& question) const {
        std::string out;
        for (const auto& line : read_page(logs_.root(), question, {container(0)}, 0).lines) {
            out += line.text + "|";
        }
        return out;
    }

    LogFolder logs_;
};

TEST_F(AttachedLogs, RawPagesHoldTheBytesOfOneContainer) {
    logs_.write(container(0, 1), "earlier\n");
    logs_.write(container(0, 2), "a\n\xFF\r\nno end");
    EXPECT_EQ(text_of({.job = "web", .epoch = 2, .raw = true}), "a\n\xFF\r\nno end|");
}

TEST_F(AttachedLogs, RotationDropsNothingThatIsUnread) {
    const std::string first(300'000, 'a');
    logs_.write(container(0), first);
    stream().tend(10, 0);
    logs_.write(container(0), first);
    stream().tend(10, 299'999);
    EXPECT_EQ(stream().begin(), 0U);
    stream().tend(10, 400'000);
    EXPECT_EQ(stream().begin(), 400'000U);
    EXPECT_EQ(stream().end(), 600'000U);
    EXPECT_EQ(std::filesystem::file_size(logs_.path(container(0))), 0U);
}

TEST_F(AttachedLogs, ANewRunDoesNotBeginWithTheLogsOfAnEarlierOne) {
    ASSERT_TRUE(attach(folder(), "first"));
    logs_.write(container(0), "old");
    ASSERT_TRUE(attach(folder(), "second"));
    EXPECT_EQ(stream().end(), 0U);
    EXPECT_EQ(attachment_of(folder())->run, "second");
}

TEST_F(AttachedLogs, ARunThatStartsAgainAfterItHasWrittenIsDamaged) {
    ASSERT_TRUE(attach(folder(), "run"));
    ASSERT_TRUE(attach(folder(), "run"));
    EXPECT_EQ(attachment_of(folder())->state, "open");
    logs_.write(container(0), "half");
    ASSERT_TRUE(attach(folder(), "run"));
    EXPECT_EQ(attachment_of(folder())->state, "damaged");
}

TEST_F(AttachedLogs, TheMarksOfTheLogWriterOrderTheStreams) {
    logs_.write(container(0), "o1\no2\n", 3'000);
    logs_.write(container(0), "e1\n", 2'000, "stderr");
    // The second mark is from before a truncation, and must not move the end of the stream.
    const std::array<std::uint64_t, 4> marks{1'000, 3, 1'500, 1'000'000};
    logs_.write(container(0), {reinterpret_cast<const char*>(marks.data()), sizeof marks}, {},
                "stdout.marks");
    EXPECT_EQ(text_of({.job = "web"}), "o1|e1|o2|");
    EXPECT_EQ(text_of({.job = "web", .raw = true}), "o1\n|e1\n|o2\n|");
}

}  // namespace
}  // namespace shoal::host::logs
