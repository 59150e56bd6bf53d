// A replica with a priority has preempted a task on a full node, and keeps crashing.
#include "tests/placement/lone_executor.h"
#include "tests/placement/room/sized_jobs.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct CrashingPreemptor : testing::Test {
    CrashingPreemptor() {
        (void)lone.starts();
        (void)lone.learns(tasks);
        (void)lone.learns(urgent);
        (void)lone.runs(tasks);
    }

    // Returns how often it is started again, up to 20 times.
    int restarts_after_preemption() {
        auto request = request_for(urgent);
        request.preempts = Preemption::Any;
        const Ticket ticket = sent<Bid>(lone.asked(request)).at(0).ticket;
        (void)lone.synced(lone.awarded({2, ticket, urgent, {{0, id.epoch, {}}}, Preemption::Any}));
        (void)lone.synced(lone.reports({{tasks.name, 0}, 1}, ContainerState::Gone));
        (void)lone.waits(seconds{1});
        int restarts = 0;
        for (; restarts < 20; ++restarts) {
            (void)lone.reports(id, ContainerState::Running);
            (void)lone.reports(id, ContainerState::Exited, 1);
            if (!has<StartContainer>(lone.waits(seconds{40}))) break;
        }
        return restarts;
    }

    LoneExecutor lone;
    job::Spec tasks = sized_batch("tasks", 4000);
    job::Spec urgent = sized_service("urgent", 1000, 9);
    ContainerId id{{"urgent", 0}, 2};
};

TEST_F(CrashingPreemptor, IsGivenUpOnceBecauseTheNodeMayBeTheCause) {
    EXPECT_EQ(restarts_after_preemption(), 5);
}

TEST_F(CrashingPreemptor, StaysInItsRoomIfItsPredecessorHasFailedToo) {
    (void)lone.sees(kBob, claim_of(urgent, 0, 1, ClaimState::Failed));
    EXPECT_EQ(restarts_after_preemption(), 20);
}

}  // namespace
}  // namespace shoal::placement
