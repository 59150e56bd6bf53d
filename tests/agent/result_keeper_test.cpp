// The results of batches in a node's own small log, and in the logs of others.
#include "node/agent/epitaph.h"
#include "node/agent/result_pack.h"
#include "node/base/level.h"
#include "tests/agent/routing.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>

namespace shoal::agent {
namespace {

struct OwnResults : testing::Test {
    static Config small_log() {
        Config out;
        out.store.own.live_keys = 80;
        return out;
    }

    static job::Spec batch(std::uint32_t tasks, const std::string& image = "app:1") {
        job::Spec out = job(tasks, image);
        out.name = "load";
        out.restart = job::RestartPolicy::Never;
        out.batch.parallelism = 4;
        return out;
    }

    void starts() {
        lone.sets_level(kLevel);
        (void)lone.starts();
    }

    // Ends each task that starts, until none does. Every tenth fails.
    void runs_tasks(Effects effects) {
        Lone::append(effects, lone.waits(minutes{2}));
        while (has<StartContainer>(effects)) {
            for (const auto& start : all<StartContainer>(std::exchange(effects, {}))) {
                ++started;
                const int code = start.id.slot.index % 10 == 0 ? 3 : 0;
                const RuntimeReported exited{{start.id, placement::ContainerState::Exited, code,
                                              "status " + std::to_string(code)}};
                Lone::append(effects, lone.synced(lone.step(exited)));
            }
            if (!has<StartContainer>(effects)) effects = lone.waits(seconds{10});
        }
    }

    [[nodiscard]] std::vector<placement::Claim> results() const {
        std::vector<placement::Claim> out;
        for (const auto& [slot, claims] : lone.view().claims_of_job("load")) {
            for (const auto& [owner, claim] : claims) {
                out.push_back(claim);
            }
        }
        return out;
    }

    [[nodiscard]] bool has_pack() {
        const auto& records = lone.agent().store().own_log().records();
        return std::ranges::any_of(records, [](const auto& item) {
            return item.first.starts_with(kPackPrefix) && !item.second.record.tombstone;
        });
    }

    Lone lone{std::make_unique<tests::TestSigner>(1), small_log()};
    std::size_t started = 0;
};

TEST_F(OwnResults, OfALargeBatchFitAndOutlastTheirTombstonesAndARestart) {
    starts();
    runs_tasks(lone.submits(batch(300)));
    EXPECT_EQ(started, 300U);
    const auto before = results();
    ASSERT_EQ(before.size(), 300U);
    EXPECT_EQ(before[10].state, placement::ClaimState::Failed);
    EXPECT_EQ(before[10].detail, "status 3");
    EXPECT_EQ(before[11].state, placement::ClaimState::Complete);
    runs_tasks(lone.waits(minutes{20}));
    EXPECT_TRUE(lone.agent().store().own_log().tombstones().empty());
    lone.boots_again();
    runs_tasks({});
    EXPECT_EQ(started, 300U);
    EXPECT_TRUE(results() == before);
}

TEST_F(OwnResults, GoWhenTheBatchRunsAgainOrIsRemoved) {
    starts();
    runs_tasks(lone.submits(batch(150)));
    runs_tasks(lone.submits(batch(120, "app:2")));
    EXPECT_EQ(started, 270U);
    EXPECT_EQ(results().size(), 120U);
    EXPECT_TRUE(has_pack());
    const auto removed = lone.synced(lone.step(
        ClientWrite{.request = 99, .key = "job/load", .submission = {9, 9}, .wall = {3000}}));
    EXPECT_TRUE(results().empty());
    EXPECT_FALSE(has_pack());
    EXPECT_TRUE(std::ranges::any_of(all<FactChanged>(removed), [](const FactChanged& fact) {
        return fact.key.starts_with("alloc/load/7/") && !fact.value;
    })) << "watchers hear of claims";
}

TEST_F(OwnResults, OfASmallBatchStayUnpackedAndLeaveRoomForServices) {
    starts();
    runs_tasks(lone.submits(batch(100)));
    EXPECT_FALSE(has_pack());
    EXPECT_LT(started, 80U);
    const auto sentence = lone.agent().placement().sentence("load");
    EXPECT_NE(sentence.find("cluster state for services"), std::string::npos) << sentence;
    EXPECT_TRUE(has<StartContainer>(lone.submits(job())));
    EXPECT_EQ(lone.view().claims_of({"web", 0}).size(), 1U);
    started = 0;
    runs_tasks(lone.submits(batch(50)));
    EXPECT_EQ(started, 50U) << "the log has room again";
}

struct ForeignResults : testing::Test {
    ForeignResults() {
        (void)lone.starts();
        (void)says(lone, author, pack_key(done.slot), encode_pack({{{done.slot, 1}, done}}));
    }

    [[nodiscard]] std::optional<placement::ClaimState> state() const {
        const auto claims = lone.view().claims_of(done.slot);
        return claims.empty() ? std::nullopt : std::optional{claims.front().claim.state};
    }

    const placement::Claim done{.slot = {"load", 300},
                                .epoch = 1,
                                .state = placement::ClaimState::Complete};
    Lone lone;
    store::Author author{2};
};

TEST_F(ForeignResults, CountUnlessTheLogHasTheClaimItself) {
    EXPECT_EQ(state(), placement::ClaimState::Complete);
    const auto key = placement::claim_key(done.slot, 1);
    (void)says(lone, author, key, placement::encode_claim({.slot = done.slot, .epoch = 1}));
    (void)says(lone, author, pack_key(done.slot), std::nullopt);
    EXPECT_EQ(state(), placement::ClaimState::Awarded);
    (void)says(lone, author, pack_key(done.slot), encode_pack({{{done.slot, 1}, done}}));
    EXPECT_EQ(state(), placement::ClaimState::Awarded);
    (void)says(lone, author, key, std::nullopt);
    EXPECT_EQ(state(), placement::ClaimState::Complete);
    (void)says(lone, author, pack_key(done.slot), to_bytes("garbage"));
    EXPECT_EQ(state(), std::nullopt);
}

TEST_F(ForeignResults, ComeFromTheirOwnPackEvenIfAnotherHasTheSameBytes) {
    placement::Claim other = done;
    other.slot.job = "other";
    (void)says(lone, author, pack_key(other.slot), encode_pack({{{other.slot, 1}, other}}));
    EXPECT_EQ(lone.view().claims_of(other.slot).size(), 1U);
    const auto key = placement::claim_key(done.slot, 1);
    (void)says(lone, author, key, placement::encode_claim(done));
    (void)says(lone, author, key, std::nullopt);
    EXPECT_EQ(state(), placement::ClaimState::Complete);
}

TEST_F(ForeignResults, NeverSeemGoneWhenAnEpitaphReplacesTheLog) {
    placement::View view = lone.view();
    view.see(placement::JobChanged{
        "load", 1, job::Spec{.name = "load", .restart = job::RestartPolicy::Never}});
    const Burial burial = burial_of({author.id(), 1, 1}, view);
    const auto effects = lone.synced(lone.step(ClientWrite{.request = 1,
                                                           .key = burial.key,
                                                           .body = burial.epitaph,
                                                           .submission = {9, 9},
                                                           .wall = {3000}}));
    ASSERT_EQ(lone.agent().store().log(author.id()), nullptr);
    EXPECT_EQ(state(), placement::ClaimState::Complete);
    for (const FactChanged& fact : all<FactChanged>(effects)) {
        EXPECT_TRUE(fact.value.has_value()) << fact.key;
    }
}

}  // namespace
}  // namespace shoal::agent
