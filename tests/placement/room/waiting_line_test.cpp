// The waiting line of an executor whose four cores are full of batch tasks.
#include "node/base/cause.h"
#include "node/base/level.h"
#include "tests/placement/lone_executor.h"
#include "tests/placement/room/sized_jobs.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;

struct WaitingLines : testing::Test {
    WaitingLines() {
        (void)lone.starts();
        auto facts = facts_of("ann");
        facts.level = kLevel;
        lone.view().see(FactsSeen{kAnn, facts});
        (void)lone.learns(tasks);
        for (std::uint32_t index = 0; index < 4; ++index) {
            (void)lone.runs(tasks, index);
        }
    }

    // Returns the causes of the refusal. The first request of a coordinator keeps no room.
    std::vector<Cause> is_declined(const job::Spec& spec, bool keeps_room = true) {
        (void)lone.learns(spec);
        auto request = request_for(spec);
        request.keeps_no_room = !keeps_room;
        std::vector<Cause> out;
        for (const NoBid& no : sent<NoBid>(lone.asked(request))) {
            for (const Reason& reason : no.reasons) {
                out.push_back(reason.cause);
            }
        }
        EXPECT_THAT(out, Not(IsEmpty())) << spec.name << " has got a bid";
        return out;
    }

    void both_wait() {
        EXPECT_THAT(is_declined(tasks), Contains(Cause::Queued));
        EXPECT_THAT(is_declined(site), Contains(Cause::Queued));
    }

    static std::vector<std::string> invited(const Effects& effects) {
        EXPECT_FALSE(has<StopContainer>(effects));
        std::vector<std::string> out;
        for (const Invitation& invitation : sent<Invitation>(effects)) {
            out.push_back(invitation.job);
        }
        return out;
    }

    std::vector<std::string> task_ends() {
        const ContainerId id{{tasks.name, ended++}, 1};
        return invited(lone.synced(lone.reports(id, ContainerState::Exited, 0)));
    }

    void expect_tasks_invited_after(Duration wait) {
        EXPECT_THAT(invited(lone.waits(wait - milliseconds{1})), IsEmpty());
        EXPECT_THAT(invited(lone.waits(milliseconds{1})), ElementsAre(tasks.name));
    }

    static job::Spec offered(const std::string& name, std::uint32_t cpu_milli = 1000) {
        auto spec = sized_service(name, cpu_milli);
        spec.restart = RestartPolicy::Never;
        spec.from_offer = true;
        return spec;
    }

    LoneExecutor lone;
    job::Spec tasks = sized_batch("night/tasks", 1000);
    job::Spec site = sized_service("site", 2000);
    std::uint32_t ended = 0;
};

TEST_F(WaitingLines, CollectRoomForAServiceAndThenInviteItsCoordinator) {
    both_wait();
    EXPECT_THAT(task_ends(), IsEmpty());
    EXPECT_THAT(is_declined(tasks), Contains(Cause::RoomKept));
    EXPECT_THAT(task_ends(), ElementsAre(site.name));
    EXPECT_THAT(is_declined(tasks), Contains(Cause::RoomKept));
    EXPECT_EQ(accepted(lone.takes(site, {{0, 1, {}}})).size(), 1U);
    EXPECT_THAT(task_ends(), ElementsAre(tasks.name));
}

TEST_F(WaitingLines, RefuseAnAwardWhoseRoomIsKeptSinceItsBid) {
    (void)task_ends();
    const Award award{2, lone.ticket_for(tasks), tasks, {{4, 1, {}}}};
    (void)is_declined(site);
    EXPECT_EQ(refused(lone.awarded(award)).at(0).why, Refusal::NoCapacity);
}

TEST_F(WaitingLines, KeepNoRoomIfOtherNodesDo) {
    (void)is_declined(site, false);
    (void)is_declined(tasks);
    EXPECT_THAT(task_ends(), ElementsAre(tasks.name));
}

TEST_F(WaitingLines, KeepNoRoomForAJobThatWillNotFit) {
    (void)task_ends();
    (void)lone.runs(sized_service("base", 1000));
    for (const auto& spec : {sized_service("large", 3001), sized_service("huge", 4001)}) {
        EXPECT_THAT(is_declined(spec), Not(Contains(Cause::Queued)));
    }
    (void)is_declined(tasks);
    EXPECT_THAT(task_ends(), ElementsAre(tasks.name));
}

TEST_F(WaitingLines, EndAPlaceWhenItsOwnCoordinatorWithdraws) {
    both_wait();
    (void)task_ends();
    EXPECT_THAT(invited(lone.withdrawn(site.name, kBob)), IsEmpty());
    EXPECT_THAT(invited(lone.withdrawn(site.name)), ElementsAre(tasks.name));
}

TEST_F(WaitingLines, EndThePlaceOfADeletedJob) {
    both_wait();
    (void)task_ends();
    EXPECT_THAT(invited(lone.learns_of_deletion(site.name)), ElementsAre(tasks.name));
}

TEST_F(WaitingLines, EndAPlaceTenSecondsAfterAnUnansweredInvitation) {
    both_wait();
    (void)task_ends();
    EXPECT_THAT(invited(lone.waits(minutes{1})), IsEmpty());
    EXPECT_THAT(task_ends(), ElementsAre(site.name));
    expect_tasks_invited_after(seconds{10});
    EXPECT_FALSE(lone.machine().line().contains(site.name));
}

TEST_F(WaitingLines, LetOthersPassAfterTenMinutesAndThenAfterTwenty) {
    both_wait();
    (void)task_ends();
    expect_tasks_invited_after(minutes{10});
    EXPECT_EQ(accepted(lone.takes(tasks, {{4, 1, {}}})).size(), 1U);
    (void)is_declined(tasks);
    EXPECT_THAT(task_ends(), IsEmpty());
    EXPECT_THAT(invited(lone.waits(minutes{2})), IsEmpty());
    both_wait();
    EXPECT_THAT(invited(lone.waits(minutes{10})), IsEmpty());
    both_wait();
    expect_tasks_invited_after(minutes{8});
}

TEST_F(WaitingLines, ForgetAJobThatNobodyAsksForAnyMore) {
    both_wait();
    (void)lone.waits(minutes{15} - milliseconds{1});
    EXPECT_TRUE(lone.machine().line().contains(site.name));
    (void)lone.waits(milliseconds{1});
    EXPECT_FALSE(lone.machine().line().contains(site.name));
}

TEST_F(WaitingLines, LeaveTheRoomOfInterruptedTasksToAServiceAfterAPowerCut) {
    const auto started_beside = [&](const job::Spec& service) {
        LoneExecutor next{lone.disk(), 2};
        next.view().see(FactsSeen{kSelf, facts_of("self")});
        (void)next.learns(tasks);
        (void)next.learns(service);
        return all<StartContainer>(next.starts()).size();
    };
    EXPECT_EQ(started_beside(sized_service("huge", 5000)), 4U);
    EXPECT_EQ(started_beside(sized_service("low", 2000, -1)), 4U);
    EXPECT_EQ(started_beside(site), 0U);
}

TEST_F(WaitingLines, KeepRoomForAServiceWhenTheNodeOpens) {
    auto facts = facts_of("self");
    lone.view().see(FactsSeen{kSelf, facts});
    Effects ignored;
    facts.availability.mode = NodeMode::Cordoned;
    lone.machine().set_facts(kMorning, facts, ignored);
    (void)task_ends();
    (void)task_ends();
    (void)lone.learns(site);
    lone.machine().set_facts(kMorning, facts_of("self"), ignored);
    EXPECT_THAT(is_declined(tasks), Contains(Cause::RoomKept));
    expect_tasks_invited_after(seconds{10});
}

TEST_F(WaitingLines, DivideAReturningNodeBetweenTheBacklogsOfTwoProjects) {
    const auto rival = sized_batch("rival/tasks", 1000);
    LoneExecutor next;
    next.view().see(FactsSeen{kSelf, facts_of("self")});
    (void)next.learns(tasks);
    (void)next.learns(rival);
    (void)next.starts();
    const auto offered_slots = [&](const job::Spec& spec) {
        return sent<Bid>(next.asked(request_for(spec, spec.replicas))).at(0).prices.size();
    };
    EXPECT_EQ(offered_slots(tasks), 2U);
    (void)next.waits(seconds{9});
    EXPECT_EQ(offered_slots(tasks), 2U);
    (void)next.waits(seconds{1});  // The rival has not asked.
    EXPECT_EQ(offered_slots(tasks), 4U);
}

TEST_F(WaitingLines, ForgetTheJobsOfALostCoordinator) {
    both_wait();
    lone.machine().line().asker_lost(kAnn);
    EXPECT_FALSE(lone.machine().line().contains(site.name));
}

TEST_F(WaitingLines, GiveATaskFromAnOfferThePlaceOfItsProject) {
    (void)is_declined(offered("framework/one"));
    (void)lone.learns_of_deletion("framework/one");
    (void)is_declined(sized_batch("rival/tasks", 1000));
    EXPECT_THAT(task_ends(), IsEmpty());
    EXPECT_THAT(is_declined(offered("other/one")), Contains(Cause::RoomKept));
    (void)lone.learns(offered("framework/two"));
    EXPECT_NE(lone.ticket_for(offered("framework/two")), 0U);
    EXPECT_FALSE(lone.machine().line().contains("framework/one"));
}

TEST_F(WaitingLines, KeepThePlaceOfADeclinedOfferForFiveSeconds) {
    (void)is_declined(offered("framework/one"));
    (void)lone.learns_of_deletion("framework/one");
    (void)is_declined(tasks);
    EXPECT_THAT(task_ends(), IsEmpty());
    expect_tasks_invited_after(seconds{5});
}

TEST_F(WaitingLines, KeepTheRoomOfAnEndedTaskFromAnOfferForOneSecond) {
    const auto runs_to_its_end = [&](const job::Spec& spec) {
        (void)lone.learns(spec);
        const ContainerId id = lone.runs(spec);
        EXPECT_EQ(lone.used().cpu_milli, 4000U);
        (void)is_declined(tasks);
        (void)lone.waits(minutes{1});
        return invited(lone.synced(lone.reports(id, ContainerState::Exited, 0)));
    };
    (void)task_ends();
    EXPECT_THAT(runs_to_its_end(offered("framework/one")), IsEmpty());
    EXPECT_THAT(invited(lone.learns_of_deletion("framework/one")), IsEmpty());
    EXPECT_THAT(runs_to_its_end(offered("framework/two")), IsEmpty());
    expect_tasks_invited_after(seconds{1});
}

TEST_F(WaitingLines, KeepTheCollectedRoomForTheNextTaskFromAnOffer) {
    (void)is_declined(offered("framework/one", 2000));
    (void)lone.learns_of_deletion("framework/one");
    (void)is_declined(tasks);
    EXPECT_THAT(task_ends(), IsEmpty());
    (void)is_declined(offered("framework/two", 2000), false);
    EXPECT_THAT(sent<Bid>(lone.asked(request_for(tasks))), IsEmpty());
}

}  // namespace
}  // namespace shoal::placement
