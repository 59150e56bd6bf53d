// More names than a registry holds: the deleted ones make room, and none of them comes back.
#include "tests/store/cluster.h"
#include "tests/store/lone.h"
#include "tests/support/seeds.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::store {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

const NodeId kWriter{0, 11};

Config room_for(std::size_t keys) {
    Config out;
    out.keys_max = keys;
    return out;
}

// A registry of three names, one of which was deleted at midnight.
struct Full : testing::Test {
    Full() {
        lone.starts();
        for (const char* key : {"a", "b", "gone"}) {
            EXPECT_EQ(writes(key, "1", {}), WriteOutcome::Done);
        }
        EXPECT_EQ(writes("gone", std::nullopt, {}), WriteOutcome::Done);
    }

    WriteOutcome writes(const std::string& key, const std::optional<std::string>& body,
                        Duration since_midnight) {
        Write write{.request = ++writes_, .key = key, .submission = {0, writes_}};
        if (body) write.body = to_blob(*body);
        write.wall = {kMidnight + since_midnight / std::chrono::milliseconds{1}};
        const auto asked = lone.step(write);
        const auto refused = all<WriteDone>(asked);
        if (!refused.empty()) return refused.front().outcome;
        (void)lone.synced(lone.synced(asked));
        return WriteOutcome::Done;
    }

    static constexpr std::int64_t kMidnight = 1'700'000'000'000;

    Lone lone{{}, room_for(3)};
    std::uint64_t writes_ = 0;
};

TEST_F(Full, MakesRoomOfWhatWasDeletedAnHourAgo) {
    EXPECT_EQ(writes("new", "1", minutes{59}), WriteOutcome::TooLarge);
    EXPECT_EQ(writes("new", "1", minutes{61}), WriteOutcome::Done);
    EXPECT_EQ(lone.store().map().held("gone"), nullptr);
    EXPECT_EQ(lone.disk().count(Table::Map), 3U);
    EXPECT_EQ(writes("newer", "1", hours{24 * 365}), WriteOutcome::TooLarge)
        << "what lives makes room for nobody";
}

TEST_F(Full, RemembersWhatSomebodyMayNotHaveHeard) {
    lone.meets(kWriter);
    EXPECT_EQ(writes("new", "1", hours{2}), WriteOutcome::TooLarge) << "who knows what it knows?";
    const Store& store = lone.store();
    (void)lone.hears(kWriter, Fingerprint{1, store.logs_fingerprint(), store.map_fingerprint()});
    lone.meets(kWriter, Standing::Unreachable);
    (void)lone.waits(hours{48});
    EXPECT_EQ(writes("new", "1", hours{48}), WriteOutcome::TooLarge) << "in step at midnight";
    EXPECT_EQ(writes("new", "1", hours{50}), WriteOutcome::Done) << "at two o'clock";
}

TEST_F(Full, KnowsAfterARestartWhatAnAbsentNodeHasHeard) {
    const auto restarts_after_sync_at = [&](hours time) {
        lone.meets(kWriter);
        (void)lone.step(Tick{{kMidnight + time / std::chrono::milliseconds{1}}});
        const Store& store = lone.store();
        (void)lone.synced(
            lone.hears(kWriter, Fingerprint{1, store.logs_fingerprint(), store.map_fingerprint()}));
        lone = Lone{lone.disk(), room_for(3)};
        lone.starts(static_cast<std::uint64_t>(time.count()) + 2);
        lone.meets(kWriter, Standing::Unreachable);
    };
    restarts_after_sync_at(hours{0});
    EXPECT_EQ(writes("new", "1", hours{48}), WriteOutcome::TooLarge);
    restarts_after_sync_at(hours{100});
    EXPECT_EQ(writes("new", "1", hours{48}), WriteOutcome::TooLarge) << "the clock was wrong";
    restarts_after_sync_at(hours{2});
    EXPECT_EQ(writes("new", "1", hours{48}), WriteOutcome::Done);
}

TEST_F(Full, RemembersForNobodyWhoIsGivenUpOrAwayTooLong) {
    lone.meets(kWriter);
    EXPECT_EQ(writes("new", "1", hours{24 * 79}), WriteOutcome::TooLarge);
    EXPECT_EQ(writes("new", "1", hours{24 * 81}), WriteOutcome::Done);
    EXPECT_EQ(writes("b", std::nullopt, hours{24 * 81}), WriteOutcome::Done);
    lone.meets(kWriter, Standing::Left);
    EXPECT_EQ(writes("newer", "1", hours{24 * 82}), WriteOutcome::Done);
}

// Else nothing could be written until the node that blocks it comes back.
TEST_F(Full, HasRoomToGiveUpWhoMayNotHaveHeard) {
    lone.meets(kWriter);
    Write grave{.request = 99, .key = "grave", .body = Blob{}, .submission = {0, 99}};
    EXPECT_TRUE(has<WriteDone>(lone.step(grave)));
    grave.makes_room = true;
    (void)lone.synced(lone.synced(lone.step(grave)));
    EXPECT_NE(lone.store().map().held("grave"), nullptr);
    EXPECT_EQ(lone.store().map().held("gone"), nullptr);
}

// It sends the deletion first, which is forgotten at once, and then what was deleted.
TEST_F(Full, TakesNothingBackFromWhoStillRemembersADeletion) {
    ASSERT_EQ(writes("new", "1", hours{2}), WriteOutcome::Done);
    const Version removal{.gen = 2, .tombstone = true, .wall = {kMidnight}, .submission = {1, 2}};
    const Version removed{.gen = 1, .wall = {kMidnight}, .submission = {1, 1}};
    ASSERT_EQ(writes("b", std::nullopt, hours{3}), WriteOutcome::Done);
    (void)lone.hears(kWriter, Entry{.key = "gone", .version = removal});
    (void)lone.hears(kWriter, Entry{.key = "gone", .version = removed, .past = true});
    EXPECT_EQ(lone.store().map().held("gone"), nullptr);
    EXPECT_NE(lone.store().map().held("b"), nullptr) << "which was deleted later";
}

TEST_F(Full, IsNoFullerAfterACrash) {
    tests::Disk disk = lone.disk();
    const Version surplus{.gen = 1, .wall = {kMidnight}, .submission = {1, 1}};
    disk.write({version_row("new", version_id("new", surplus), surplus)});
    Lone again{disk, room_for(3)};
    again.starts();
    EXPECT_EQ(again.store().map().all().size(), 3U);
    EXPECT_EQ(again.store().map().held("gone"), nullptr);
    EXPECT_EQ(again.disk().count(Table::Map), 3U);
}

// Names that are used once, many times as many as there is room for, while a node comes and goes.
TEST(Crowd, IsForgottenAlikeEverywhere) {
    for (const auto seed : tests::seeds(10)) {
        SCOPED_TRACE(tests::replay(seed));
        Config config = room_for(20);
        config.anti_entropy = minutes{1};
        Cluster cluster{3, seed, config};
        Random& random = cluster.random();
        cluster.writes(0, "kept", "1");
        std::size_t here = 3;
        for (int i = 0; i < 200; ++i) {
            if (random.below(20) == 0) {
                here = 5 - here;
                if (here == 2) cluster.goes_away(2);
                if (here == 3) cluster.comes_back(2);
            }
            const auto name = "job " + std::to_string(i);
            cluster.writes(random.below(here), name, "1");
            cluster.runs(minutes{random.below(20)});
            cluster.deletes(random.below(here), name);
            cluster.runs(minutes{random.below(20)});
        }
        cluster.comes_back(2);
        cluster.runs(minutes{20});
        ASSERT_TRUE(cluster.agree());
        EXPECT_EQ(cluster[0].map().all().size(), 20U);
        EXPECT_EQ(cluster[0].map().deleted(), 19U);
        EXPECT_EQ(to_text(cluster[0].find("kept")->body.view()), "1");
    }
}

TEST(Crowd, BringsNothingBackThatWasDeletedWhileANodeWasAway) {
    Cluster cluster{3, 1, room_for(10)};
    cluster.writes(0, "deleted", "1");
    cluster.writes(0, "deleted before", "1");
    cluster.deletes(0, "deleted before");
    cluster.runs(hours{2});
    cluster.goes_away(2);
    cluster.deletes(0, "deleted");
    for (int i = 0; i < 30; ++i) {
        const auto name = std::to_string(i);
        cluster.writes(0, name, "1");
        cluster.deletes(0, name);
        cluster.runs(minutes{1});
    }
    EXPECT_EQ(cluster[0].map().held("deleted before"), nullptr) << "all had heard of that";
    ASSERT_NE(cluster[0].map().held("deleted"), nullptr) << "and not of this";
    cluster.comes_back(2);
    cluster.runs(minutes{1});
    EXPECT_TRUE(cluster.agree());
    EXPECT_TRUE(cluster[2].find("deleted")->tombstone);
}

// Who was away knows that a name was deleted, and not that it was forgotten and made anew.
TEST(Crowd, KeepsWhatWasMadeAnewUnderAForgottenName) {
    Cluster cluster{3, 1, room_for(4)};
    for (const char* name : {"nightly", "other"}) {
        cluster.writes(0, name, "1");
        cluster.writes(0, name, "2");
        cluster.deletes(0, name);
    }
    cluster.writes(0, "a", "1");
    cluster.writes(0, "b", "1");
    cluster.runs(hours{2});
    cluster.goes_away(2);
    cluster.writes(0, "c", "1");
    ASSERT_EQ(cluster[0].map().held("nightly"), nullptr);
    cluster.writes(0, "nightly", "anew");
    cluster.runs(minutes{1});
    EXPECT_TRUE(cluster[2].find("nightly")->tombstone);
    cluster.comes_back(2);
    cluster.runs(minutes{1});
    EXPECT_TRUE(cluster.agree());
    EXPECT_EQ(to_text(cluster[2].find("nightly")->body.view()), "anew");
}

}  // namespace
}  // namespace shoal::store
