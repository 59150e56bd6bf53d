// Resumed runs: the records of completed indexes, and the rules of chains.
#include "placement/controllers/run_plan.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/runs/chain.h"
#include "placement/rules/slots.h"
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {
namespace {

constexpr std::int64_t kNight = 1'800'000'000'000;

IndexSet index_set(const std::vector<std::uint32_t>& indexes) {
    IndexSet out;
    for (const std::uint32_t index : indexes) {
        out.insert(index);
    }
    return out;
}

// The chain is extract, shard and report.
class ResumedRuns : public ::testing::Test {
protected:
    ResumedRuns() {
        submit_step("extract", "");
        submit_step("shard", "extract", 3);
        submit_step("report", "shard");
    }

    void submit(job::Spec spec) {
        accept_trigger(spec, view_.wish(spec.name), ++generation_, WallTime{now_});
        view_.see(JobChanged{spec.name, generation_, spec});
    }

    void submit_step(const std::string& name, const std::string& after, std::uint32_t count = 1) {
        auto spec = job(count, 1, name);
        spec.restart = RestartPolicy::Never;
        spec.manual = job::ManualStart::Only;
        if (!after.empty())
            spec.after.push_back({.job = after, .condition = After::Condition::Complete});
        submit(spec);
    }

    void plan() {
        for (const char* name : {"report", "shard", "extract", "shard", "report"}) {
            const Note known = view_.notes.joined(name);
            const auto planned = plan_runs(view_, *view_.spec(name), known, {now_ += 1000});
            view_.see(NoteSeen{kSelf, name, join(known, planned.addition)});
        }
    }

    void request(job::Resume resume) {
        auto spec = *view_.spec("report");
        spec.trigger.request = {.time_ms = now_, .at_ms = kNight, .resume = resume};
        submit(spec);
        plan();
    }

    void finish(const std::string& name, std::uint32_t index, std::int32_t exit_code) {
        const job::Spec& spec = *view_.spec(name);
        Claim claim = claim_of(spec, index, spec.run.first_epoch,
                               exit_code == 0 ? ClaimState::Complete : ClaimState::Failed);
        claim.run = spec.run.time_ms;
        claim.exit_code = exit_code;
        view_.see(ClaimSeen{kSelf, claim.slot, claim.epoch, claim});
        plan();
    }

    void fail_second_shard() {
        request(job::Resume::No);
        finish("extract", 0, 0);
        finish("shard", 0, 0);
        finish("shard", 1, 3);
        finish("shard", 2, 0);
    }

    [[nodiscard]] const std::vector<RunRecord>& runs(const std::string& name) const {
        return view_.notes.joined(name).runs;
    }

    [[nodiscard]] std::vector<std::uint32_t> wanted(const std::string& name) const {
        std::vector<std::uint32_t> out;
        for (const WantedSlot& slot : wanted_slots(view_, *view_.spec(name))) {
            out.push_back(slot.index);
        }
        return out;
    }

    View view_{.self = kSelf};
    std::uint64_t generation_ = 0;
    std::int64_t now_ = kNight;
};

TEST_F(ResumedRuns, NameTheStepThatFailedFirst) {
    request(job::Resume::No);
    finish("extract", 0, 3);
    EXPECT_THAT(runs("report").at(0).why,
                testing::StartsWith("its dependency extract did not complete: extract.0 on "));
    EXPECT_EQ(first_failure(view_, {"report", &runs("report").at(0)}).job, "extract");
}

TEST_F(ResumedRuns, SkipCompletedStepsAndIndexesAndKeepTheirCount) {
    fail_second_shard();
    submit_step("shard", "extract", 5);
    request(job::Resume::RecordedSteps);
    EXPECT_EQ(runs("extract").size(), 1U);
    EXPECT_THAT(wanted("shard"), testing::ElementsAre(1));
    EXPECT_EQ(view_.spec("shard")->run.count, 3U);
    EXPECT_EQ(view_.spec("shard")->run.for_ms, kNight);
    finish("shard", 1, 3);
    request(job::Resume::RecordedSteps);
    EXPECT_THAT(wanted("shard"), testing::ElementsAre(1));
    finish("shard", 1, 0);
    finish("report", 0, 0);
    EXPECT_EQ(runs("report").at(0).state, RunState::Complete);
    EXPECT_EQ(last_failed_run(runs("report")), nullptr);
}

TEST_F(ResumedRuns, DoNotRepeatARunThatHasSucceededSinceTheRequest) {
    fail_second_shard();
    request(job::Resume::RecordedSteps);
    finish("shard", 1, 0);
    finish("report", 0, 0);
    request(job::Resume::RecordedSteps);
    EXPECT_EQ(runs("report").size(), 3U);
    EXPECT_EQ(runs("report").at(0).state, RunState::Complete);
}

TEST_F(ResumedRuns, StartAStepWithoutARecordOnlyWithConsent) {
    fail_second_shard();
    view_.see(NoteSeen{kSelf, "extract", std::nullopt});
    request(job::Resume::RecordedSteps);
    EXPECT_TRUE(runs("extract").empty());
    EXPECT_THAT(runs("report").at(0).why, testing::HasSubstr("extract has no record"));
    request(job::Resume::AllSteps);
    EXPECT_THAT(wanted("extract"), testing::ElementsAre(0));
    EXPECT_THAT(wanted("shard"), testing::ElementsAre(1));
}

TEST_F(ResumedRuns, RepeatAStepWhoseWritesATakeoverHasLost) {
    auto extract = *view_.spec("extract");
    extract.container.mounts.push_back({.source = "rows", .target = "/rows"});
    submit(extract);
    const auto take_over = [&](std::int64_t copied_ms) {
        const VolumeRecord record{
            .used = true, .since = {now_}, .ancestors = {{.since = {1}, .copied = {copied_ms}}}};
        view_.see(VolumeSeen{kSelf, {"rows", 0}, record});
        plan();
    };
    request(job::Resume::No);
    finish("extract", 0, 0);
    const std::int64_t ended_ms = runs("extract").at(0).ended_ms;
    take_over(ended_ms + 2'000);
    EXPECT_EQ(runs("report").at(0).state, RunState::Running);
    take_over(ended_ms - 2'000);
    EXPECT_THAT(runs("report").at(0).why, testing::HasSubstr("extract has lost its last writes"));
    request(job::Resume::RecordedSteps);
    EXPECT_THAT(wanted("extract"), testing::ElementsAre(0));
    finish("extract", 0, 0);
    EXPECT_EQ(runs("shard").at(0).state, RunState::Running);
}

TEST_F(ResumedRuns, ListTheStepsOfACircularChainOnce) {
    fail_second_shard();
    submit_step("extract", "report");
    const auto steps = chain_steps(view_, *view_.spec("report"), kNight);
    ASSERT_EQ(steps.size(), 3U);
    EXPECT_EQ(steps[0].spec->name, "extract");
    EXPECT_FALSE(steps[0].is_resumed);
    EXPECT_TRUE(steps[1].is_resumed);
}

TEST(CompletedIndexes, OfTwoRecordsAreUnitedUntilTheRunIsComplete) {
    const auto joined = [](const RunRecord& a, const RunRecord& b) {
        return join_runs({a, b}, {}).at(0).completed;
    };
    const RunRecord one{.time_ms = 1, .state = RunState::Failed, .completed = index_set({0, 9})};
    const RunRecord other{.time_ms = 1, .state = RunState::Lost, .completed = index_set({3})};
    EXPECT_EQ(joined(one, other), index_set({0, 3, 9}));
    EXPECT_EQ(joined(other, one), index_set({0, 3, 9}));
    EXPECT_EQ(joined(one, {.time_ms = 1, .state = RunState::Complete}).size(), 0U);
}

}  // namespace
}  // namespace shoal::placement
