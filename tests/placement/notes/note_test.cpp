// How notes are joined, and which nodes keep copies of them.
#include "placement/controllers/note_keeper.h"
#include "tests/placement/lone_coordinator.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

Note note_of(std::uint64_t generation, std::uint32_t sees = 3, bool proven = false) {
    Note out;
    out.verdicts.push_back({.generation = generation, .hash = 7, .sees = sees, .proven = proven});
    return out;
}

TEST(NoteJoin, PrefersTheLargerSideAndAtATieTheProvenVerdict) {
    EXPECT_EQ(join(note_of(2, 1, true), note_of(2, 2, false)), note_of(2, 2, false));
    EXPECT_EQ(join(note_of(2, 2, false), note_of(2, 1, true)), note_of(2, 2, false));
    EXPECT_EQ(join(note_of(2, 1, false), note_of(2, 1, true)), note_of(2, 1, true));
}

TEST(NoteJoin, KeepsTheNewestVerdictsInAnyOrder) {
    Note rising;
    Note falling;
    for (std::uint64_t generation = 1; generation <= 20; ++generation) {
        rising = join(rising, note_of(generation));
        falling = join(falling, note_of(21 - generation));
    }
    EXPECT_EQ(rising, falling);
    EXPECT_EQ(join(rising, rising), rising);
    ASSERT_EQ(rising.verdicts.size(), kVerdictsKept);
    EXPECT_EQ(rising.verdicts.front().generation, 20U);
    EXPECT_EQ(decode_note(encode_note(rising)).value(), rising);
}

TEST(NotesOfManyJobs, ShareTheirRecordsOfRuns) {
    const View view{.self = kSelf};
    NoteKeeper keeper{view};
    Note full;
    for (std::int64_t time_ms = 20; time_ms > 0; --time_ms) {
        full.runs.push_back({.time_ms = time_ms, .state = RunState::Complete});
    }
    Effects out;
    for (int number = 0; number < 300; ++number) {
        keeper.add("job" + std::to_string(number), full, out);
    }
    const auto published = all<PublishNote>(out);
    EXPECT_EQ(published.front().note->runs.size(), 20U);
    EXPECT_EQ(published.back().note->runs.size(), 10U);
}

struct NoteKeeping : testing::Test {
    // This node gets that rank among four.
    void ranks(std::size_t rank) {
        name = name_with_rank(rank, {kAnn, kBob, kCarol});
        for (const NodeId& node : {kAnn, kBob, kCarol}) {
            view.see(kMorning, PeerChanged{node, Standing::Alive});
        }
        view.see(JobChanged{name, 1, job(1, 1, name)});
    }

    std::vector<PublishNote> steps() {
        ViewChanges changes;
        changes.jobs.insert(name);
        Effects out;
        keeper.step(changes, out);
        return all<PublishNote>(out);
    }

    std::vector<PublishNote> sees(const NodeId& node, const Note& note) {
        view.see(NoteSeen{node, name, note});
        return steps();
    }

    std::string name;
    View view{.self = kSelf};
    NoteKeeper keeper{view};
};

TEST_F(NoteKeeping, AStandInRepublishesOnceAndWithdrawsWithTheJob) {
    ranks(2);
    EXPECT_EQ(sees(kAnn, note_of(1)).at(0).note, note_of(1));
    EXPECT_TRUE(sees(kBob, note_of(1)).empty());
    view.see(JobChanged{name, 2, std::nullopt});
    EXPECT_FALSE(steps().at(0).note.has_value());
}

TEST_F(NoteKeeping, AFormerStandInWithdrawsWhenThreeOthersHaveTheNote) {
    ranks(3);
    EXPECT_TRUE(sees(kSelf, note_of(1)).empty());
    EXPECT_TRUE(sees(kAnn, note_of(1)).empty());
    EXPECT_TRUE(sees(kBob, note_of(1)).empty());
    EXPECT_FALSE(sees(kCarol, note_of(1)).at(0).note.has_value());
}

TEST_F(NoteKeeping, AnAdditionReachesTheViewOnlyThroughTheStore) {
    ranks(0);
    Effects out;
    keeper.add(name, note_of(1), out);
    EXPECT_EQ(all<PublishNote>(out).at(0).note, note_of(1));
    EXPECT_EQ(keeper.latest(name), note_of(1));
    EXPECT_EQ(view.notes.joined(name), Note{});
}

TEST_F(NoteKeeping, WaitsForASyncWithAMemberThatHasReturned) {
    ranks(0);
    view.unsynced.add(kAnn, kMorning);
    EXPECT_EQ(keeper.synced_at(), kMorning + NoteKeeper::kSyncWaitMax);
    view.unsynced.erase(kAnn);
    EXPECT_LE(keeper.synced_at(), kMorning);
}

}  // namespace
}  // namespace shoal::placement
