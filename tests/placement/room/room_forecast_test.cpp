// What the forecasts of a failover, a release and a drain say when the nodes are full.
#include "node/job/image_volumes.h"
#include "placement/controllers/node_maintenance.h"
#include "placement/failover/forecast.h"
#include "placement/model/ledger.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/handover.h"
#include "placement/rules/occupancy.h"
#include "placement/rules/room/release_room.h"
#include "tests/placement/words.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Two nodes with room for four replicas each.
class ForecastOfRoom : public ::testing::Test {
protected:
    using JobNames = std::set<std::string>;

    ForecastOfRoom() {
        view_.facts[kSelf] = facts_of("self");
        view_.facts[kAnn] = facts_of("ann");
        view_.see(kMorning, PeerChanged{kAnn, Standing::Alive});
    }

    static job::Spec service(const std::string& name, std::uint32_t replicas = 1,
                             std::int32_t priority = 0) {
        auto spec = job(replicas, 1, name);
        spec.priority = priority;
        return spec;
    }

    static job::Spec tasks(std::uint32_t replicas) {
        auto spec = service("night", replicas);
        spec.batch.enabled = true;
        spec.restart = RestartPolicy::Never;
        return spec;
    }

    // The job as a client submits it with another image.
    static job::Spec changed(job::Spec spec) {
        spec.container.image = "img:2";
        spec.template_gen = spec.template_hash = 0;
        return spec;
    }

    // Replica i runs on nodes[i].
    void runs(const job::Spec& spec, const std::vector<NodeId>& nodes) {
        view_.see(JobChanged{spec.name, 1, spec});
        for (std::uint32_t index = 0; index < nodes.size(); ++index) {
            Claim claim = claim_of(spec, index, 1);
            claim.need = reserved(spec);
            view_.see(ClaimSeen{nodes[index], claim.slot, 1, claim});
        }
    }

    void runs_on(const NodeId& node, const job::Spec& spec) {
        runs(spec, std::vector<NodeId>(spec.replicas, node));
    }

    [[nodiscard]] std::map<std::string, JobForecast> without_ann(
        Standing verdict = Standing::Dead) const {
        return forecast_loss(
            view_, {kAnn, verdict, kMorning + minutes{1}, {}, [](const auto&...) { return true; }});
    }

    [[nodiscard]] RoomTroubles release(const std::vector<job::Spec>& jobs,
                                       const std::vector<std::string>& removals = {}) const {
        return forecast_release(view_, kMorning, jobs, removals);
    }

    static RoomTroubles only(const std::string& name, RoomTrouble trouble, JobNames others = {}) {
        RoomTroubles out;
        out[{name, trouble}] = std::move(others);
        return out;
    }

    View view_{.self = kSelf};
};

TEST_F(ForecastOfRoom, ATemporaryServiceComesLaterAndLast) {
    auto preview = service("a-preview");
    preview.ttl_ms = 3'600'000;
    runs_on(kAnn, preview);
    runs_on(kAnn, service("web"));
    EXPECT_EQ(without_ann().at("web").after, seconds{1});
    EXPECT_EQ(without_ann().at("a-preview").after, seconds{3});
    runs_on(kSelf, service("rest", 3));
    const auto forecast = without_ann();
    EXPECT_EQ(forecast.at("web").fate, Fate::Moves);
    EXPECT_TRUE(forecast.at("a-preview").is_down());
    EXPECT_THAT(forecast.at("a-preview").weaknesses.at(0).fix, testing::HasSubstr("priority"));
}

TEST_F(ForecastOfRoom, AVictimIsNamedAndHasAFateOfItsOwn) {
    runs_on(kAnn, service("web"));
    runs_on(kSelf, service("rest", 3));
    runs_on(kSelf, service("reports", 1, -1));
    const auto forecast = without_ann();
    EXPECT_EQ(forecast.at("web").replaced, 1U);
    EXPECT_EQ(forecast.at("web").victims, JobNames{"reports"});
    const JobForecast& victim = forecast.at("reports");
    EXPECT_EQ(std::tuple(victim.lost, victim.preempted, victim.remaining), std::tuple(0U, 1U, 0U));
    EXPECT_TRUE(victim.is_down());
    EXPECT_FALSE(forecast.contains("rest"));
}

TEST_F(ForecastOfRoom, BesideAnUnreachableNodeOnlyTheFirstReplicaPreempts) {
    runs_on(kAnn, service("web", 2, 10));
    runs_on(kSelf, service("rest", 4));
    EXPECT_EQ(without_ann(Standing::Dead).at("web").replaced, 2U);
    EXPECT_EQ(without_ann(Standing::Unreachable).at("web").replaced, 1U);
}

TEST_F(ForecastOfRoom, TheAdvisedPriorityIsNotAboveThatOfAnotherProjectsReport) {
    runs_on(kAnn, service("web"));
    runs_on(kSelf, tasks(3));
    auto report = tasks(1);
    report.name = "shop/report";
    report.priority = 100;
    runs_on(kSelf, report);
    EXPECT_EQ(without_ann().at("web").weaknesses.at(0).fix, "add --priority 1 to 'shoal run'");
}

TEST_F(ForecastOfRoom, AServiceWaitsForTasksUntilItHasTheAdvisedPriority) {
    runs_on(kAnn, service("web"));
    runs_on(kSelf, tasks(4));
    auto web = without_ann().at("web");
    EXPECT_EQ(std::tuple(web.fate, web.replaced, web.queued), std::tuple(Fate::Moves, 1U, 1U));
    EXPECT_EQ(web.awaited, JobNames{"night"});
    ASSERT_EQ(web.weaknesses.size(), 1U);
    EXPECT_EQ(web.weaknesses[0].code, "behind-batch");
    EXPECT_EQ(web.weaknesses[0].fix, "add --priority 1 to 'shoal run'");
    runs_on(kAnn, service("web", 1, 1));
    web = without_ann().at("web");
    EXPECT_EQ(web.victims, JobNames{"night"});
    EXPECT_TRUE(web.weaknesses.empty());
    EXPECT_FALSE(without_ann().contains("night"));
}

TEST_F(ForecastOfRoom, TheAdviceNamesTheSettingsOfTheJobsSource) {
    using testing::AllOf;
    using testing::HasSubstr;
    auto web = service("web");
    const auto fix_beside = [&](const job::Spec& other) {
        runs_on(kAnn, web);
        runs_on(kSelf, other);
        return without_ann().at("web").weaknesses.at(0).fix;
    };
    const auto full = service("night", 4);
    EXPECT_THAT(fix_beside(full), AllOf(HasSubstr("--priority"), HasSubstr("--reserve-memory")));
    web.container.labels["shoal.project"] = "shop";
    EXPECT_EQ(fix_beside(tasks(4)), "x-shoal: {priority: 1}");
    EXPECT_THAT(fix_beside(full), HasSubstr("x-shoal.priority"));
    web.container.labels[job::kImageVolumesLabel] = job::kScratchImageVolumes;
    EXPECT_THAT(fix_beside(tasks(4)), HasSubstr("a PriorityClass with the value 1"));
    EXPECT_THAT(fix_beside(full), HasSubstr("resources.requests"));
}

TEST_F(ForecastOfRoom, AServiceCanNeedBothTheRoomOfTasksAndVictims) {
    auto web = service("web");
    web.container.need.cpu_milli = 3000;
    runs_on(kAnn, web);
    runs_on(kSelf, tasks(2));
    runs_on(kSelf, service("reports", 2, -1));
    const auto forecast = without_ann();
    EXPECT_EQ(forecast.at("web").queued, 1U);
    EXPECT_EQ(forecast.at("web").awaited, JobNames{"night"});
    EXPECT_EQ(forecast.at("web").victims, JobNames{"reports"});
    EXPECT_EQ(forecast.at("reports").preempted, 1U);
    EXPECT_FALSE(Occupancy{view_}.find_room({kSelf}, web, Preemption::Tasks));
}

TEST_F(ForecastOfRoom, WaitingForTasksIsNoWeaknessWhileAnotherReplicaServes) {
    runs(service("web", 2), {kAnn, kSelf});
    runs_on(kSelf, tasks(3));
    EXPECT_EQ(without_ann().at("web").queued, 1U);
    EXPECT_TRUE(without_ann().at("web").weaknesses.empty());
}

TEST_F(ForecastOfRoom, ABacklogAndAScheduleFillTheFreeRoomUpToTheirParallelism) {
    runs_on(kAnn, service("web"));
    const auto queued_beside = [&](const job::Spec& spec) {
        runs(spec, {});
        return without_ann().at("web").queued;
    };
    auto night = tasks(100);
    EXPECT_EQ(queued_beside(night), 1U);
    night.schedule.emplace_back();
    EXPECT_EQ(queued_beside(night), 1U);
    night.batch.parallelism = 2;
    EXPECT_EQ(queued_beside(night), 0U);
}

TEST_F(ForecastOfRoom, TheResultsOfTheLastRunDoNotCountForTheNext) {
    runs_on(kAnn, service("web"));
    auto night = tasks(8);
    night.schedule.emplace_back();
    night.run = {.time_ms = 1000, .count = 8, .last_ended_ms = 1000};
    for (std::uint32_t index = 0; index < night.replicas; ++index) {
        Claim result = claim_of(night, index, 1, ClaimState::Complete);
        result.run = night.run.time_ms;
        view_.see(ClaimSeen{kSelf, result.slot, 1, result});
    }
    const auto queued_beside = [&](const job::Spec& spec) {
        view_.jobs[spec.name].spec = std::make_shared<const job::Spec>(spec);
        return without_ann().at("web").queued;
    };
    EXPECT_EQ(queued_beside(night), 1U);
    night.batch.parallelism = 2;
    EXPECT_EQ(queued_beside(night), 0U);
}

TEST_F(ForecastOfRoom, LostTasksComeFirstOnlyWithAPriority) {
    runs_on(kAnn, service("web"));
    runs_on(kSelf, service("rest", 3));
    auto night = tasks(1);
    runs_on(kAnn, night);
    EXPECT_EQ(without_ann().at("web").queued, 0U);
    night.priority = 1;
    runs_on(kAnn, night);
    EXPECT_EQ(without_ann().at("web").awaited, JobNames{"night"});
}

TEST_F(ForecastOfRoom, AnUpdateStopsFirstOrWaitsOrPreemptsTasks) {
    const auto web = service("web");
    runs_on(kAnn, web);
    runs_on(kAnn, service("rest", 3));
    EXPECT_TRUE(release({changed(web)}).empty());
    runs_on(kSelf, service("night", 4, -1));
    EXPECT_EQ(release({changed(web)}), only("web", RoomTrouble::StopsFirst));
    EXPECT_TRUE(release({web}).empty());
    runs_on(kSelf, tasks(4));
    EXPECT_EQ(release({changed(web)}), only("web", RoomTrouble::UpdateWaits, {"night"}));
    EXPECT_EQ(release({changed(service("web", 1, 1))}),
              only("web", RoomTrouble::Preempts, {"night"}));
    auto in_place = changed(web);
    in_place.update.order = job::UpdateOrder::StopFirst;
    EXPECT_TRUE(release({in_place}).empty());
}

TEST_F(ForecastOfRoom, TheReplicasOfAServiceTakeTurnsButServicesDoNot) {
    runs_on(kSelf, service("api", 4));
    runs_on(kAnn, service("web", 3));
    EXPECT_TRUE(release({changed(service("api", 4))}).empty());
    EXPECT_EQ(release({changed(service("api", 4)), changed(service("web", 3))}),
              only("web", RoomTrouble::StopsFirst));
}

TEST_F(ForecastOfRoom, ANewOrGrownServicePreemptsUnlessARemovedOneMakesRoom) {
    runs_on(kSelf, service("rest", 4));
    runs_on(kAnn, service("reports", 4, -1));
    EXPECT_EQ(release({service("web")}), only("web", RoomTrouble::Preempts, {"reports"}));
    EXPECT_EQ(release({service("rest", 5)}), only("rest", RoomTrouble::Preempts, {"reports"}));
    EXPECT_TRUE(release({service("web")}, {"rest"}).empty());
    EXPECT_TRUE(release({service("web"), service("rest", 3)}).empty());
}

TEST_F(ForecastOfRoom, AReplicaWithoutRoomDoesNotHideTheUpdateOfALaterOne) {
    runs_on(kSelf, service("rest", 4));
    runs_on(kAnn, service("api", 3));
    const auto web = service("web", 3);
    runs(web, {});
    Claim last = claim_of(web, 2, 1);
    last.need = reserved(web);
    view_.see(ClaimSeen{kAnn, last.slot, 1, last});
    EXPECT_EQ(release({changed(web)}), only("web", RoomTrouble::StopsFirst));
}

TEST_F(ForecastOfRoom, ARemovedServiceDoesNotStopFirstBecauseOfTasks) {
    runs_on(kAnn, service("old", 4));
    const auto stays = [&] {
        std::vector members{service("old", 4), service("web")};
        members[0].marks.emplace().role = job::MemberRole::Removed;
        members[0].marks->deferred = true;
        members[1].marks.emplace().role = job::MemberRole::Added;
        plan_handovers(view_, {}, members, false);
        return members[0].marks->deferred;
    };
    runs_on(kSelf, service("night", 4));
    EXPECT_FALSE(stays());
    runs_on(kSelf, tasks(4));
    EXPECT_TRUE(stays());
}

TEST_F(ForecastOfRoom, ADrainWaitsForTasksAndForVictims) {
    runs_on(kSelf, service("web"));
    const auto beside = [&](const job::Spec& spec) {
        runs_on(kAnn, spec);
        const auto replica = drain_status(view_, kSelf).at(0);
        return std::pair{replica.state, replica.awaited};
    };
    EXPECT_EQ(beside(service("night", 4)), std::pair(DrainState::NoPlace, JobNames{}));
    EXPECT_EQ(beside(service("night", 4, -1)), std::pair(DrainState::Pending, JobNames{"night"}));
    EXPECT_EQ(beside(tasks(4)), std::pair(DrainState::Pending, JobNames{"night"}));
}

TEST_F(ForecastOfRoom, AShutdownWaitsForTasksUntilItsLimit) {
    runs_on(kSelf, service("web"));
    runs_on(kAnn, tasks(4));
    NodeMaintenance maintenance;
    maintenance.depart(kMorning, seconds{30});
    (void)maintenance.advance(kMorning + seconds{29}, view_);
    EXPECT_FALSE(maintenance.has_departed());
    (void)maintenance.advance(kMorning + seconds{30}, view_);
    EXPECT_TRUE(maintenance.has_departed());
}

TEST_F(ForecastOfRoom, TheLastingLoadLeavesOutTasks) {
    runs_on(kAnn, service("web"));
    runs_on(kAnn, tasks(3));
    const Occupancy occupancy{view_};
    EXPECT_EQ(occupancy.load(kAnn), kFullLoad);
    EXPECT_EQ(occupancy.lasting_load(kAnn, reserved(job())), kFullLoad / 2);
}

}  // namespace
}  // namespace shoal::placement
