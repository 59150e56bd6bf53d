// An executor whose four cores are full makes room for a job with a higher priority.
#include "node/base/cause.h"
#include "tests/placement/lone_executor.h"
#include "tests/placement/room/sized_jobs.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

struct Preempting : testing::Test {
    Preempting() {
        (void)lone.starts();
        learn_jobs(lone);
        for (std::uint32_t index = 0; index < 4; ++index) {
            running.push_back({.id = lone.runs(tasks, index)});
        }
    }

    void learn_jobs(LoneExecutor& executor) const {
        (void)executor.learns(tasks);
        (void)executor.learns(urgent);
    }

    std::vector<Bid> bids(Preemption scope = Preemption::Any) {
        auto request = request_for(urgent, urgent.replicas);
        request.preempts = scope;
        return sent<Bid>(lone.asked(request));
    }

    // The promise is not on disk yet.
    Effects awarded(Preemption scope = Preemption::Any) {
        return lone.awarded({2, bids().at(0).ticket, urgent, {{0, 1, {}}}, scope});
    }

    // The promise reaches the disk, and the agent dies before it hears so.
    LoneExecutor next_agent() {
        lone.disk().write(all<Persist>(awarded()).at(0).batch);
        LoneExecutor next{lone.disk(), 2};
        learn_jobs(next);
        return next;
    }

    static std::vector<ContainerId> preempted(const Effects& effects) {
        std::vector<ContainerId> out;
        for (const StopContainer& stop : all<StopContainer>(effects)) {
            EXPECT_EQ(stop.reason, StopReason::Preempted);
            out.push_back(stop.id);
        }
        return out;
    }

    void expect_start_after_victim(LoneExecutor& executor) const {
        EXPECT_FALSE(has<StartContainer>(executor.waits(seconds{20})));
        Effects effects = executor.synced(executor.reports(victim, ContainerState::Gone));
        LoneExecutor::append(effects, executor.waits(seconds{1}));
        const auto started = all<StartContainer>(effects);
        ASSERT_THAT(started, SizeIs(1));
        EXPECT_EQ(started[0].id.slot.job, urgent.name);
        EXPECT_EQ(executor.used().cpu_milli, 4000U);
    }

    LoneExecutor lone;
    job::Spec tasks = sized_batch("tasks", 1000);
    job::Spec urgent = sized_service("urgent", 1000, 1, 2);
    std::vector<ContainerReport> running;
    ContainerId victim{{"tasks", 0}, 1};
};

TEST_F(Preempting, OffersOneReplicaAndStatesTheHarmIfTheRequestAllowsIt) {
    EXPECT_THAT(bids(Preemption::None), IsEmpty());
    const Bid bid = bids().at(0);
    EXPECT_THAT(bid.prices, SizeIs(1));
    EXPECT_EQ(bid.harm, (Harm{.priority = 0, .replicas = 1}));
    EXPECT_FALSE(has<StopContainer>(lone.waits(minutes{1})));
}

TEST_F(Preempting, StopsTheVictimWhenThePromiseIsOnDiskAndStartsAfterItsEnd) {
    const Effects promised = awarded();
    EXPECT_THAT(preempted(promised), IsEmpty());
    EXPECT_THAT(preempted(lone.waits(seconds{1})), IsEmpty());
    EXPECT_EQ(lone.used().cpu_milli, 5000U);
    EXPECT_EQ(lone.machine().ledger().preempted().cpu_milli, 1000U);
    const Effects stopping = lone.synced(promised);
    EXPECT_THAT(preempted(stopping), ElementsAre(victim));
    EXPECT_EQ(last_claim(stopping, victim).detail_code.cause, Cause::Preempted);
    EXPECT_FALSE(has<StartContainer>(stopping));
    expect_start_after_victim(lone);
}

TEST_F(Preempting, NeedsTheConsentOfTheAward) {
    EXPECT_EQ(refused(awarded(Preemption::None)).at(0).why, Refusal::NoCapacity);
}

TEST_F(Preempting, ChoosesAgainAtTheAward) {
    const Award award{2, bids().at(0).ticket, urgent, {{0, 1, {}}}, Preemption::Any};
    (void)lone.synced(lone.reports(victim, ContainerState::Exited, 0));
    const Effects effects = lone.synced(lone.awarded(award));
    EXPECT_THAT(preempted(effects), IsEmpty());
    EXPECT_TRUE(has<StartContainer>(effects));
}

TEST_F(Preempting, StopsNoVictimIfTheJournalRefusesThePromise) {
    Effects effects = lone.persist_failed(all<Persist>(awarded()).at(0).token);
    EXPECT_EQ(refused(effects).at(0).why, Refusal::Disk);
    LoneExecutor::append(effects, lone.waits(minutes{1}));
    EXPECT_THAT(preempted(effects), IsEmpty());
    EXPECT_EQ(lone.used().cpu_milli, 4000U);
}

TEST_F(Preempting, ContinuesAfterARestartBetweenThePromiseAndTheStop) {
    LoneExecutor next = next_agent();
    const Effects effects = next.starts(facts_of("self"), running);
    EXPECT_THAT(preempted(effects), ElementsAre(victim));
    EXPECT_FALSE(has<StartContainer>(effects));
    expect_start_after_victim(next);
}

TEST_F(Preempting, DoesNotStartTheVictimAgainAfterAPowerCut) {
    LoneExecutor next = next_agent();
    const auto started = all<StartContainer>(next.starts());
    EXPECT_THAT(started, SizeIs(3));
    EXPECT_EQ(std::ranges::count(started, victim, &StartContainer::id), 0);
    expect_start_after_victim(next);
}

TEST_F(Preempting, WaitsForAReplicaThatIsStoppingAnyway) {
    tasks.priority = urgent.priority;
    learn_jobs(lone);
    EXPECT_THAT(bids(), IsEmpty());
    Effects ignored;
    lone.machine().restart({}, victim, ignored);
    EXPECT_EQ(bids().at(0).harm, Harm{});
    EXPECT_THAT(preempted(lone.synced(awarded())), IsEmpty());
}

TEST_F(Preempting, LeavesTheVictimsToAJobThatComesFirst) {
    const auto large = sized_service("large", 4000, urgent.priority);
    (void)lone.learns(large);
    (void)lone.asked(request_for(large));
    EXPECT_THAT(bids(), IsEmpty());
}

TEST_F(Preempting, CostsATaskNoAttempt) {
    (void)lone.synced(awarded());
    const Effects effects = lone.reports(victim, ContainerState::Exited, 143);
    ASSERT_NE(last_said(effects, victim), nullptr);
    EXPECT_FALSE(last_said(effects, victim)->claim.has_value());
}

TEST_F(Preempting, DoesNotCountTheRoomOfAnEarlierVictimTwice) {
    const auto expect_one_victim = [](const std::vector<Bid>& offered) {
        for (const Bid& bid : offered) {
            EXPECT_EQ(bid.harm, (Harm{.priority = 0, .replicas = 1}));
        }
        return offered.size();
    };
    (void)lone.synced(awarded());
    EXPECT_EQ(expect_one_victim(bids()), 1U);
    const Effects ending = lone.reports(victim, ContainerState::Gone);
    (void)expect_one_victim(bids());  // It may also decline until that end is on disk.
    (void)lone.synced(ending);
    EXPECT_EQ(expect_one_victim(bids()), 1U);
}

}  // namespace
}  // namespace shoal::placement
