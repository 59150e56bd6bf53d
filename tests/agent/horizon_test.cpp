// Old deletions are forgotten, unless a member may not know them.
#include "node/agent/undertaker.h"
#include "tests/agent/lone.h"

#include <gtest/gtest.h>

namespace shoal::agent {
namespace {

// The keys a, b and c are deleted on the days 1, 2 and 3. The newest deletion is always kept.
struct DeletionHorizon : testing::Test {
    DeletionHorizon() {
        (void)lone.starts();
        int day = 0;
        for (const char* key : {"a", "b", "c"}) {
            write(key, to_blob("1"), ++day);
            write(key, std::nullopt, day);
        }
    }

    static WallTime on_day(int day) { return {std::int64_t{day} * 86'400'000}; }

    void write(const std::string& key, std::optional<Blob> body, int day) {
        ++requests;
        (void)lone.synced(
            lone.step(ClientWrite{requests, key, std::move(body), {1, requests}, on_day(day)}));
    }

    const store::Version* find(const std::string& key) { return lone.agent().store().find(key); }

    std::size_t deleted_on_day(int day) {
        lone.rests(std::chrono::hours{1});
        (void)lone.synced(lone.step(Tick{on_day(day)}));
        return lone.agent().store().map().deleted();
    }

    Lone lone{std::make_unique<tests::TestSigner>(1), {.deletions_kept = {.count = 1}}};
    std::uint64_t requests = 0;
};

TEST_F(DeletionHorizon, KeepsDeletionsByAgeAndByCount) {
    EXPECT_EQ(deleted_on_day(181), 3U);
    EXPECT_EQ(deleted_on_day(182), 2U);
    EXPECT_EQ(deleted_on_day(5000), 1U);
    lone.boots_again();
    EXPECT_EQ(find("b"), nullptr);
    EXPECT_NE(find("c"), nullptr);
}

TEST_F(DeletionHorizon, WaitsForAnAbsentMember) {
    (void)lone.meets(kBob);
    (void)lone.waits(minutes{2});
    EXPECT_EQ(deleted_on_day(200), 3U);
    (void)lone.meets(kBob, membership::Health::Left);
    EXPECT_EQ(deleted_on_day(200), 1U);
}

TEST_F(DeletionHorizon, WaitsForAnUnsynchronizedMember) {
    placement::View view{.self = kAnn};
    view.see(kMorning, placement::PeerChanged{kBob});
    EXPECT_TRUE(advances_horizon(kMorning, view));
    view.unsynced.add(kBob, Instant{});
    EXPECT_FALSE(advances_horizon(kMorning, view));
}

TEST_F(DeletionHorizon, AForgottenDeletionNeitherReturnsNorBeatsANewValue) {
    const store::Message deletion{store::Entry{"a", *find("a")}};
    ASSERT_EQ(deleted_on_day(200), 1U);
    (void)lone.synced(lone.hears(kBob, deletion));
    EXPECT_EQ(find("a"), nullptr);
    write("a", to_blob("2"), 200);
    (void)lone.synced(lone.hears(kBob, deletion));
    ASSERT_NE(find("a"), nullptr);
    EXPECT_FALSE(find("a")->tombstone);
}

TEST_F(DeletionHorizon, KeepsADeletionFromAClockThatIsBehind) {
    ASSERT_EQ(deleted_on_day(200), 1U);
    write("d", to_blob("1"), 0);
    write("d", std::nullopt, 0);
    EXPECT_NE(find("d"), nullptr);
}

}  // namespace
}  // namespace shoal::agent
