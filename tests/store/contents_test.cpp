// What is kept of a value that is written again and again, and of one that is deleted.
#include "tests/store/lone.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

namespace shoal::store {
namespace {

const NodeId kAuthor{0, 11};

Config small() {
    Config out;
    out.history_of = "kv/";
    out.history = {.versions = 2, .bytes = 100};
    out.bytes_max = 64 * 1024;
    return out;
}

struct Contents : testing::Test {
    Contents() { lone.starts(); }

    Write write_of(const std::string& key, const std::optional<std::string>& body) {
        Write out{.request = ++writes_, .key = key, .submission = {0, writes_}};
        if (body) out.body = to_blob(*body);
        out.wall = {static_cast<std::int64_t>(writes_)};
        return out;
    }

    Effects does(const Write& write) {
        const auto asked = lone.step(write);
        auto out = lone.synced(asked);
        (void)lone.synced(out);
        if (has<WriteDone>(asked)) return asked;
        return out;
    }

    WriteOutcome writes(const std::string& key, const std::optional<std::string>& body) {
        return all<WriteDone>(does(write_of(key, body))).at(0).outcome;
    }

    [[nodiscard]] bool on_disk(const std::string& text) {
        const auto rows = lone.disk().rows();
        return std::any_of(rows.begin(), rows.end(), [&](const Row& row) {
            return to_text(row.value->view()).find(text) != std::string::npos;
        });
    }

    [[nodiscard]] bool in_memory(const std::string& key, const std::string& text) {
        const auto& versions = lone.store().map().held(key)->versions;
        return std::any_of(versions.begin(), versions.end(), [&](const auto& one) {
            return to_text(one.second.body.view()) == text;
        });
    }

    Lone lone{{}, small()};
    std::uint64_t writes_ = 0;
};

TEST_F(Contents, OfAValueAreItsLastTwoVersions) {
    for (const char* text : {"first", "second", "third"}) {
        (void)writes("kv/a", text);
    }
    EXPECT_FALSE(in_memory("kv/a", "first"));
    EXPECT_TRUE(in_memory("kv/a", "second"));
    EXPECT_TRUE(in_memory("kv/a", "third"));
    EXPECT_EQ(lone.store().map().bytes(), std::string{"secondthird"}.size());
    EXPECT_EQ(lone.store().map().held("kv/a")->versions.size(), 3U) << "who wrote it, and when";
}

TEST_F(Contents, OfOlderVersionsAreOnDiskWhileThereIsRoom) {
    for (const char* text : {"first", "second", "third", "fourth", "fifth"}) {
        (void)writes("kv/a", text);
    }
    EXPECT_FALSE(on_disk("first")) << "two besides the last two";
    EXPECT_TRUE(on_disk("second"));
    EXPECT_TRUE(on_disk("third"));
    (void)writes("kv/b", std::string(99, 'b'));
    (void)writes("kv/b", "1");
    (void)writes("kv/b", "2");
    EXPECT_FALSE(on_disk("second")) << "a hundred bytes of all keys";
    EXPECT_FALSE(on_disk("third"));
    EXPECT_TRUE(on_disk("bbbb"));
}

TEST_F(Contents, OfWhatMayHoldSecretsAreNotRemembered) {
    for (const char* text : {"first", "second", "third"}) {
        (void)writes("job/a", text);
    }
    EXPECT_FALSE(on_disk("first"));
    EXPECT_TRUE(on_disk("second"));
}

TEST_F(Contents, OfADeletedKeyAreNowhere) {
    for (const char* text : {"first", "second", "third"}) {
        (void)writes("kv/a", text);
    }
    (void)writes("kv/a", std::nullopt);
    for (const char* text : {"first", "second", "third"}) {
        EXPECT_FALSE(on_disk(text)) << text;
        EXPECT_FALSE(in_memory("kv/a", text)) << text;
    }
    EXPECT_EQ(lone.store().map().bytes(), 0U);
    EXPECT_EQ(lone.store().map().held("kv/a")->versions.size(), 4U);
}

TEST_F(Contents, AreErasedBeforeTheRowIsWrittenWithoutThem) {
    (void)writes("kv/a", "first");
    const auto done = does(write_of("kv/a", std::nullopt));
    const auto rows = all<Persist>(done).at(0).batch;
    ASSERT_EQ(rows.size(), 2U);
    EXPECT_EQ(rows[0].key, rows[1].key);
    EXPECT_FALSE(rows[0].value) << "by which the journal knows that its files must not keep it";
    EXPECT_TRUE(rows[1].value);
}

TEST_F(Contents, AreTheSameAfterARestart) {
    for (const char* text : {"first", "second", "third", "fourth"}) {
        (void)writes("kv/a", text);
    }
    Lone again{lone.disk(), small()};
    EXPECT_EQ(again.store().map().bytes(), std::string{"thirdfourth"}.size());
    EXPECT_EQ(again.store().map_fingerprint(), lone.store().map_fingerprint());
    again.starts();
    EXPECT_TRUE(on_disk("first")) << "not lost by reading it";
}

TEST_F(Contents, OfAnEarlierReleaseAreTakenAndThenBounded) {
    tests::Disk disk;
    VersionId parent = 0;
    for (std::uint64_t i = 1; i <= 9; ++i) {
        const Version version{.gen = i,
                              .wall = {static_cast<std::int64_t>(i)},
                              .author = kAuthor,
                              .submission = {0, i},
                              .parent = parent,
                              .body = to_blob("text" + std::to_string(i))};
        parent = version_id("kv/a", version);
        disk.write({version_row("kv/a", parent, version)});
    }
    Lone again{disk, small()};
    (void)again.synced(again.step(Start{1, 1}));
    EXPECT_EQ(to_text(again.store().find("kv/a")->body.view()), "text9");
    std::string left;
    for (const Row& row : again.disk().rows()) {
        const auto text = to_text(row.value->view());
        const auto at = text.find("text");
        if (row.table == Table::Map && at != std::string::npos) left += text.substr(at + 4, 1);
    }
    std::sort(left.begin(), left.end());
    EXPECT_EQ(left, "6789");
}

TEST_F(Contents, AreRefusedWhenTheRegistryIsFull) {
    const std::string large(21 * 1024, 'x');
    EXPECT_EQ(writes("kv/a", large), WriteOutcome::Done);
    EXPECT_EQ(writes("kv/a", large), WriteOutcome::Done);
    const auto refused = all<WriteDone>(does(write_of("kv/b", large))).at(0);
    EXPECT_EQ(refused.outcome, WriteOutcome::TooLarge);
    EXPECT_NE(refused.why.find("full"), std::string::npos) << refused.why;
    EXPECT_EQ(writes("kv/a", large), WriteOutcome::Done) << "it takes no more than it frees";
    EXPECT_EQ(writes("job/web", std::string(4096, 'j')), WriteOutcome::Done) << "small ones fit";
    EXPECT_EQ(writes("kv/a", std::nullopt), WriteOutcome::Done);
    EXPECT_EQ(writes("kv/b", large), WriteOutcome::Done);
}

TEST_F(Contents, OfWritesThatAreOnTheirWayCount) {
    const std::string large(20 * 1024, 'x');
    std::vector<Effects> asked;
    for (const char* key : {"kv/a", "kv/b", "kv/c", "kv/d"}) {
        asked.push_back(lone.step(write_of(key, large)));
    }
    EXPECT_FALSE(has<WriteDone>(asked[2]));
    EXPECT_EQ(all<WriteDone>(asked[3]).at(0).outcome, WriteOutcome::TooLarge);
}

TEST_F(Contents, FromOthersAreAlwaysTaken) {
    for (std::uint64_t i = 1; i <= 5; ++i) {
        const Version version{.gen = 1,
                              .author = kAuthor,
                              .submission = {1, i},
                              .body = to_blob(std::string(20 * 1024, 'x'))};
        (void)lone.hears(kAuthor, Entry{.key = "kv/" + std::to_string(i), .version = version});
    }
    EXPECT_EQ(lone.store().map().bytes(), 5U * 20 * 1024);
}

TEST_F(Contents, ThatAreGoneDoNotWin) {
    const Version bare{.gen = 7, .author = kAuthor, .submission = {1, 1}, .bare = true};
    (void)lone.hears(kAuthor, Entry{.key = "kv/a", .version = bare});
    EXPECT_EQ(lone.store().find("kv/a"), nullptr);
    (void)writes("kv/a", "here");
    (void)lone.hears(kAuthor, Entry{.key = "kv/a", .version = bare});
    EXPECT_EQ(to_text(lone.store().find("kv/a")->body.view()), "here");
}

TEST_F(Contents, OfAReplacedWriteAreNotToldWhenItIsAskedAgain) {
    lone.meets(kAuthor);
    const auto first = write_of("kv/a", "first");
    (void)does(first);
    (void)does(write_of("kv/a", "second"));
    (void)does(write_of("kv/a", "third"));
    const auto again = does(first);
    const auto told = tests::messages<Entry, Send>(again);
    ASSERT_EQ(told.size(), 1U);
    EXPECT_EQ(to_text(told[0].version.body.view()), "third");
    EXPECT_TRUE(on_disk("first"));
    const auto done = all<WriteDone>(
        lone.hears(kAuthor, EntryAck{"kv/a", version_id("kv/a", *lone.store().find("kv/a"))}));
    ASSERT_EQ(done.size(), 2U) << "that of the third write, too";
    EXPECT_EQ(done[1].gen, 1U);
}

}  // namespace
}  // namespace shoal::store
