// The journal of a real node: what was written is there, in order, or the caller hears that it is
// not.
#include "store/rocks_journal.h"
#include "tests/support/folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <future>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

namespace {

std::atomic<bool> syncs_fail{false};

}  // namespace

// RocksDB finds this one before that of libc.
extern "C" int fdatasync(int file) {
    if (syncs_fail) {
        errno = EIO;
        return -1;
    }
    return static_cast<int>(::syscall(SYS_fdatasync, file));
}

namespace shoal::store {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using tests::Folder;

Row row(Table table, const std::string& key, const std::string& value) {
    return {table, key, Blob{to_bytes(value)}};
}

std::unique_ptr<RocksJournal> open(const Folder& folder,
                                   std::chrono::milliseconds wipe_after = std::chrono::hours{1}) {
    auto opened = RocksJournal::open(folder.path().string(), wipe_after);
    EXPECT_TRUE(opened.has_value()) << opened.error().detail;
    return opened ? std::move(*opened) : nullptr;
}

// Waits for the answer: nothing, or why not.
std::optional<std::string> write(RocksJournal& journal, Batch batch) {
    std::promise<std::optional<std::string>> answer;
    journal.write_synced(std::move(batch), [&](auto refused) { answer.set_value(refused); });
    return answer.get_future().get();
}

Snapshot rows_of(const Folder& folder) {
    const auto journal = open(folder);
    if (!journal) return {};
    auto rows = journal->load();
    EXPECT_TRUE(rows.has_value());
    return rows ? std::move(*rows) : Snapshot{};
}

TEST(RocksJournal, GivesRowsAsTheyAreAfterAllThatWasWrittenBefore) {
    const Folder folder;
    const auto journal = open(folder);
    journal->write({row(Table::Map, "a", "1")});
    std::promise<Batch> answer;
    journal->read({{Table::Map, "a", {}}, {Table::Map, "b", {}}},
                  [&](Batch rows) { answer.set_value(std::move(rows)); });
    EXPECT_THAT(answer.get_future().get(),
                ElementsAre(row(Table::Map, "a", "1"), Row{Table::Map, "b", std::nullopt}));
}

TEST(RocksJournal, WhatWasWrittenIsThereAfterReopeningAndWhatWasErasedIsNot) {
    const Folder folder;
    {
        const auto journal = open(folder);
        ASSERT_EQ(write(*journal, {row(Table::Log, "b", "2"), row(Table::Log, "a", "1"),
                                   row(Table::Meta, "m", "0"), row(Table::Ledger, "gone", "x")}),
                  std::nullopt);
        ASSERT_EQ(write(*journal, {{Table::Ledger, "gone", std::nullopt}}), std::nullopt);
    }
    EXPECT_THAT(rows_of(folder), ElementsAre(row(Table::Meta, "m", "0"), row(Table::Log, "a", "1"),
                                             row(Table::Log, "b", "2")));
}

TEST(RocksJournal, KeysAndValuesAreOpaqueBytes) {
    const Folder folder;
    const std::string key{"\0\xff key", 6};
    const std::string value{"\xff\0\x01", 3};
    ASSERT_EQ(write(*open(folder), {row(Table::Map, key, value), row(Table::Map, "empty", "")}),
              std::nullopt);
    EXPECT_THAT(rows_of(folder),
                ElementsAre(row(Table::Map, key, value), row(Table::Map, "empty", "")));
}

TEST(RocksJournal, AnswersComeInTheOrderOfTheWrites) {
    const Folder folder;
    std::vector<int> order;
    {
        const auto journal = open(folder);
        for (int i = 0; i < 200; ++i) {
            journal->write_synced({row(Table::Meta, "last", std::to_string(i))},
                                  [&order, i](const auto& refused) {
                                      EXPECT_FALSE(refused);
                                      order.push_back(i);
                                  });
        }
    }  // Closing answers what waits.
    ASSERT_EQ(order.size(), 200U);
    EXPECT_TRUE(std::is_sorted(order.begin(), order.end()));
    EXPECT_THAT(rows_of(folder), ElementsAre(row(Table::Meta, "last", "199")));
}

TEST(RocksJournal, WhatIsNotSyncedIsWrittenBeforeAnOrderlyEnd) {
    const Folder folder;
    open(folder)->write({row(Table::Heads, "h", "1")});
    EXPECT_THAT(rows_of(folder), ElementsAre(row(Table::Heads, "h", "1")));
}

// What this process did since it began: "syscw:" calls of write, "wchar:" bytes in them.
std::uint64_t written(const std::string& what) {
    std::ifstream io{"/proc/self/io"};
    std::string word;
    std::uint64_t value = 0;
    while (io >> word >> value) {
        if (word == what) return value;
    }
    ADD_FAILURE() << "/proc/self/io has no " << what;
    return 0;
}

TEST(RocksJournal, WhatGathersDuringOneWriteSharesTheNext) {
    const Folder folder;
    const auto journal = open(folder);
    std::promise<void> inside;
    std::promise<void> go_on;
    journal->write_synced({row(Table::Meta, "first", "")}, [&](const auto&) {
        inside.set_value();
        go_on.get_future().wait();
    });
    inside.get_future().wait();
    for (int i = 0; i < 499; ++i) {
        journal->write_synced({row(Table::Log, std::to_string(i), "v")}, [](const auto&) {});
    }
    std::promise<void> last;
    journal->write_synced({row(Table::Log, "last", "v")}, [&](const auto&) { last.set_value(); });
    const auto before = written("syscw:");
    go_on.set_value();
    last.get_future().wait();
    EXPECT_LT(written("syscw:") - before, 50U) << "500 batches waited together";
}

TEST(RocksJournal, WhatGathersWhileADiskHangsIsKeptOnceForEachKey) {
    const Folder folder;
    const auto before = written("wchar:");
    {
        std::promise<void> go_on;  // It must outlive the journal's thread.
        const auto journal = open(folder);
        journal->write_synced({row(Table::Meta, "first", "")},
                              [&](const auto&) { go_on.get_future().wait(); });
        std::string large;
        for (int i = 0; i < 100; ++i) {
            large = std::to_string(i) + std::string(1U << 20U, 'x');
            journal->write({row(Table::Map, "a", large)});
        }
        journal->write_synced({row(Table::Map, "a", "after")}, [](const auto&) {});
        journal->write({row(Table::Map, "b", "last")});
        go_on.set_value();
    }
    EXPECT_LT(written("wchar:") - before, 80U << 20U) << "of a hundred that were handed over";
    EXPECT_THAT(rows_of(folder),
                ElementsAre(row(Table::Meta, "first", ""), row(Table::Map, "a", "after"),
                            row(Table::Map, "b", "last")));
}

TEST(RocksJournal, ASecondProcessIsRefused) {
    const Folder folder;
    const auto journal = open(folder);
    const auto second = RocksJournal::open(folder.path().string());
    ASSERT_FALSE(second.has_value());
    EXPECT_EQ(second.error().code, Errc::Conflict) << second.error().detail;
}

// No file may grow beyond so many bytes: what a full disk looks like from inside.
class FileSizeLimit {
public:
    explicit FileSizeLimit(rlim_t bytes) {
        previous_handler_ = std::signal(SIGXFSZ, SIG_IGN);
        ::getrlimit(RLIMIT_FSIZE, &previous_);
        const rlimit limit{bytes, previous_.rlim_max};
        ::setrlimit(RLIMIT_FSIZE, &limit);
    }

    FileSizeLimit(const FileSizeLimit&) = delete;
    FileSizeLimit& operator=(const FileSizeLimit&) = delete;

    ~FileSizeLimit() {
        ::setrlimit(RLIMIT_FSIZE, &previous_);
        (void)std::signal(SIGXFSZ, previous_handler_);
    }

private:
    rlimit previous_{};
    void (*previous_handler_)(int) = nullptr;
};

TEST(RocksJournal, ARefusedWriteIsSaidAndTheNextOneIsTriedAgain) {
    const Folder folder;
    const std::string large(100'000, 'x');
    {
        const auto journal = open(folder);
        ASSERT_EQ(write(*journal, {row(Table::Map, "before", "1")}), std::nullopt);
        {
            const FileSizeLimit full{4096};
            EXPECT_TRUE(write(*journal, {row(Table::Map, "a", "x"), row(Table::Map, "b", large)}));
            EXPECT_TRUE(write(*journal, {row(Table::Map, "c", large)}));
        }
        EXPECT_EQ(write(*journal, {row(Table::Map, "d", "after")}), std::nullopt);
        EXPECT_THAT(*journal->load(),
                    ElementsAre(row(Table::Map, "before", "1"), row(Table::Map, "d", "after")));
    }
    EXPECT_THAT(rows_of(folder),
                ElementsAre(row(Table::Map, "before", "1"), row(Table::Map, "d", "after")));
}

// Refused with whatever is written at that time; nobody hears of it.
void write_in_vain(RocksJournal& journal, Batch batch) {
    const FileSizeLimit full{4096};
    journal.write(std::move(batch));
    EXPECT_TRUE(write(journal, {row(Table::Map, "in vain", std::string(100'000, 'x'))}));
}

TEST(RocksJournal, WhatNobodyWaitsForIsWrittenBeforeWhateverComesNext) {
    const Folder folder;
    const auto journal = open(folder);
    ASSERT_EQ(write(*journal, {row(Table::Log, "gone", "1")}), std::nullopt);
    write_in_vain(*journal, {row(Table::Log, "a", "old"), {Table::Log, "gone", std::nullopt}});
    write_in_vain(*journal, {row(Table::Log, "a", "new"), row(Table::Log, "b", "old")});
    EXPECT_EQ(write(*journal, {row(Table::Log, "b", "new")}), std::nullopt);
    EXPECT_THAT(*journal->load(),
                ElementsAre(row(Table::Log, "a", "new"), row(Table::Log, "b", "new")));
}

TEST(RocksJournal, WhatNobodyWaitsForIsWrittenBeforeAnOrderlyEndToo) {
    const Folder folder;
    write_in_vain(*open(folder), {row(Table::Log, "a", "1")});
    EXPECT_THAT(rows_of(folder), ElementsAre(row(Table::Log, "a", "1")));
}

// All of it is in the log by then, and RocksDB takes it for accepted when it reads that again.
void write_without_sync(RocksJournal& journal, Batch batch) {
    syncs_fail = true;
    EXPECT_TRUE(write(journal, std::move(batch)));
    syncs_fail = false;
}

TEST(RocksJournal, WhatWasRefusedByASyncAloneDoesNotComeBack) {
    const Folder folder;
    const Batch before{row(Table::Map, "changed", "old"), row(Table::Map, "erased", "1")};
    const Batch refused{row(Table::Map, "changed", "new"),
                        {Table::Map, "erased", std::nullopt},
                        row(Table::Map, "made", "1")};
    {
        const auto journal = open(folder);
        ASSERT_EQ(write(*journal, before), std::nullopt);
        write_without_sync(*journal, refused);
        ASSERT_EQ(write(*journal, {row(Table::Meta, "next", "1")}), std::nullopt);
        EXPECT_THAT(*journal->load(),
                    ElementsAre(row(Table::Meta, "next", "1"), before[0], before[1]));
        write_without_sync(*journal, refused);
    }  // Nothing more was written, and the journal is closed.
    EXPECT_THAT(rows_of(folder), ElementsAre(row(Table::Meta, "next", "1"), before[0], before[1]));
}

TEST(RocksJournal, WhatWasRefusedIsUndoneBeforeWhatIsNewer) {
    const Folder folder;
    const auto journal = open(folder);
    ASSERT_EQ(write(*journal, {row(Table::Map, "a", "1"), row(Table::Map, "b", "1")}),
              std::nullopt);
    write_without_sync(*journal, {row(Table::Map, "a", "2"), row(Table::Map, "b", "2")});
    write_without_sync(*journal, {row(Table::Map, "a", "3")});
    journal->write({row(Table::Map, "a", "4")});
    ASSERT_EQ(write(*journal, {row(Table::Meta, "next", "1")}), std::nullopt);
    EXPECT_THAT(*journal->load(),
                ElementsAre(row(Table::Meta, "next", "1"), row(Table::Map, "a", "4"),
                            row(Table::Map, "b", "1")));
}

bool is_in_a_file(const Folder& folder, const std::string& text) {
    for (const auto& entry : std::filesystem::directory_iterator{folder.path()}) {
        std::ifstream file{entry.path(), std::ios::binary};
        const std::string all{std::istreambuf_iterator<char>{file}, {}};
        if (all.find(text) != std::string::npos) return true;
    }
    return false;
}

TEST(RocksJournal, WhatNobodyWaitsForIsTriedAgainByItself) {
    const Folder folder;
    const auto journal = open(folder);
    write_in_vain(*journal, {row(Table::Log, "a", std::string(100'000, 'x') + "to the end")});
    while (!is_in_a_file(folder, "to the end")) {
        std::this_thread::yield();
    }
}

constexpr const char* kSecret = "8c1fQe0zT7";

TEST(RocksJournal, WhatIsErasedLeavesTheFiles) {
    const Folder folder;
    ASSERT_EQ(write(*open(folder), {row(Table::Map, "a", kSecret), row(Table::Map, "b", "stays")}),
              std::nullopt);
    const auto journal = open(folder, std::chrono::milliseconds{0});
    ASSERT_EQ(write(*journal, {row(Table::Map, "a", std::string{kSecret} + " again")}),
              std::nullopt);
    ASSERT_TRUE(is_in_a_file(folder, kSecret));
    ASSERT_EQ(write(*journal, {{Table::Map, "a", std::nullopt}, row(Table::Map, "a", "bare")}),
              std::nullopt);
    while (is_in_a_file(folder, kSecret)) {
        std::this_thread::yield();
    }
    EXPECT_THAT(*journal->load(),
                ElementsAre(row(Table::Map, "a", "bare"), row(Table::Map, "b", "stays")));
}

TEST(RocksJournal, WhatAnEarlierProcessErasedLeavesTheFilesToo) {
    const Folder folder;
    ASSERT_EQ(write(*open(folder), {row(Table::Map, "a", kSecret)}), std::nullopt);
    ASSERT_EQ(write(*open(folder), {{Table::Map, "a", std::nullopt}}), std::nullopt);
    ASSERT_TRUE(is_in_a_file(folder, kSecret));
    const auto journal = open(folder, std::chrono::milliseconds{0});
    while (is_in_a_file(folder, kSecret)) {
        std::this_thread::yield();
    }
}

TEST(RocksJournal, AnEmptyFolderIsANewJournal) {
    const Folder folder;
    EXPECT_THAT(rows_of(folder), IsEmpty());
}

}  // namespace
}  // namespace shoal::store
