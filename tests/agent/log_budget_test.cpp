// What placement publishes must fit into the budget of a node's log.
#include "placement/controllers/note_keeper.h"
#include "store/own_log.h"
#include "tests/agent/lone.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::agent {
namespace {

// Each job has its note and the claim of its last run. A quarter of them are running again.
TEST(LogBudget, HoldsAThousandSchedulesThatHaveRun) {
    constexpr std::size_t kSchedules = 1000;
    constexpr std::int64_t kRunTime = 1'800'000'000'000;
    constexpr std::uint64_t kLarge = ~std::uint64_t{0};
    const NodeId node{kLarge, kLarge};
    const placement::RunRecord run{.time_ms = kRunTime,
                                   .for_ms = kRunTime,
                                   .first_epoch = 100'000,
                                   .started_ms = kRunTime,
                                   .ended_ms = kRunTime,
                                   .node = node,
                                   .signature = kLarge};
    placement::Note note;
    note.runs.assign(placement::NoteKeeper::kRunRecordsMax / kSchedules, run);
    std::vector<store::Fact> published;
    for (std::size_t number = 0; number < kSchedules; ++number) {
        const std::string name = "reports/nightly-" + std::to_string(number);
        const placement::Claim claim{.slot = {name, 0},
                                     .epoch = run.first_epoch,
                                     .template_hash = kLarge,
                                     .since = WallTime{kRunTime},
                                     .token = kLarge,
                                     .run = kRunTime};
        const Blob value{placement::encode_claim(claim)};
        published.push_back(
            {std::string{placement::kNotePrefix} + name, Blob{placement::encode_note(note)}});
        published.push_back({placement::claim_key(claim.slot, claim.epoch), value});
        if (number % 4 != 0) continue;
        published.push_back({placement::claim_key(claim.slot, claim.epoch + 1), value});
    }
    const tests::TestSigner signer{1};
    store::OwnLog own{node, signer, store::OwnLog::Limits{}};
    EXPECT_TRUE(own.publish(published).empty());
}

}  // namespace
}  // namespace shoal::agent
