// Cordons, the progress of a drain, the drain before a shutdown, and the plan of a rebalance.
#include "node/base/random.h"
#include "placement/controllers/node_maintenance.h"
#include "placement/rules/cordon.h"
#include "placement/rules/drain_status.h"
#include "placement/rules/rebalance.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <utility>

namespace shoal::placement {
namespace {

// Three open nodes with room for eight replicas each; kSelf is called "self".
class MaintainedNodes : public ::testing::Test {
protected:
    MaintainedNodes() {
        for (const auto& [node, name] :
             std::map<NodeId, std::string>{{kSelf, "self"}, {kAnn, "ann"}, {kBob, "bob"}}) {
            view_.facts[node] = facts_of(name, {8000, 8 * kGiB});
            if (node != kSelf) view_.see(kMorning, PeerChanged{node, Standing::Alive});
        }
    }

    void claims(const NodeId& node, const job::Spec& spec, std::uint32_t index, Epoch epoch,
                ClaimState state = ClaimState::Healthy) {
        Claim claim = claim_of(spec, index, epoch, state);
        claim.need = reserved(spec);
        view_.see(ClaimSeen{node, claim.slot, epoch, claim});
    }

    // Replica i runs on nodes[i].
    void runs(const job::Spec& spec, const std::vector<NodeId>& nodes) {
        view_.see(JobChanged{spec.name, 1, spec});
        for (std::uint32_t index = 0; index < nodes.size(); ++index) {
            claims(nodes[index], spec, index, 1);
        }
    }

    void carry_out(const RebalancePlan& plan) {
        for (const PlannedMove& move : plan.moves) {
            view_.see(ClaimSeen{move.from, move.slot, move.epoch, std::nullopt});
            claims(move.to, *view_.spec(move.slot.job), move.slot.index, move.epoch + 1);
        }
    }

    Availability& availability_of(const NodeId& node) { return view_.facts.at(node).availability; }

    // The phase of this node's departure at that time after kMorning.
    Departure phase_after(Duration time) {
        (void)maintenance_.advance(kMorning + time, view_);
        return maintenance_.applied_to({}).availability.departure;
    }

    View view_{.self = kSelf};
    NodeMaintenance maintenance_;
};

job::Spec job_with_volume() {
    job::Spec spec = job(1, 1, "db");
    spec.container.mounts.push_back({.source = "rows", .target = "/rows"});
    return spec;
}

TEST_F(MaintainedNodes, ACordonAllowsOnlyGlobalJobsVolumesAndSuccessors) {
    const Availability cordoned{.mode = NodeMode::Cordoned};
    const AwardedSlot fresh{.index = 0, .epoch = 2};
    VolumeBook volumes;
    EXPECT_TRUE(may_accept({}, kSelf, job(), fresh, volumes));
    EXPECT_FALSE(may_accept(cordoned, kSelf, job(), fresh, volumes));
    EXPECT_FALSE(may_accept(cordoned, kSelf, job(), {0, 2, Replaces{kAnn, 1}}, volumes));
    EXPECT_TRUE(may_accept(cordoned, kSelf, job(), {0, 2, Replaces{kSelf, 1}}, volumes));
    EXPECT_FALSE(may_accept(cordoned, kSelf, job_with_volume(), fresh, volumes));
    (void)volumes.put({"rows", 0}, {});
    EXPECT_TRUE(may_accept(cordoned, kSelf, job_with_volume(), fresh, volumes));
    const Availability evicting{.mode = NodeMode::Drained, .evicting = true};
    EXPECT_FALSE(may_accept(evicting, kSelf, job_with_volume(), fresh, volumes));
    job::Spec everywhere = job();
    everywhere.global = true;
    EXPECT_TRUE(may_accept(evicting, kSelf, everywhere, fresh, volumes));
    EXPECT_FALSE(is_evicted(evicting, everywhere));
    EXPECT_TRUE(is_evicted(evicting, job()));
}

TEST_F(MaintainedNodes, ADrainedNodeIsOfferedASuccessorOnlyAsALastResort) {
    Need need{.replaces = Replaces{kAnn, 1}};
    availability_of(kAnn).mode = NodeMode::Cordoned;
    EXPECT_TRUE(is_open_for(view_, kAnn, job(), need));
    availability_of(kAnn).mode = NodeMode::Drained;
    EXPECT_FALSE(is_open_for(view_, kAnn, job(), need));
    need.only = kAnn;
    EXPECT_TRUE(is_open_for(view_, kAnn, job(), need));
}

TEST_F(MaintainedNodes, AMoveAppliesToOneEpochAndAnOpenTarget) {
    runs(job(), {kAnn});
    availability_of(kAnn).move = ReplicaMove{{"web", 0}, 1, kBob};
    EXPECT_TRUE(move_target(view_, kAnn, claim_of(job(), 0, 1)) == kBob);
    EXPECT_FALSE(move_target(view_, kAnn, claim_of(job(), 0, 2)).has_value());
    availability_of(kBob).mode = NodeMode::Cordoned;
    EXPECT_FALSE(move_target(view_, kAnn, claim_of(job(), 0, 1)).has_value());
}

TEST_F(MaintainedNodes, TheStatusOfADrainSaysWhatEachReplicaWaitsFor) {
    job::Spec once = job(1, 1, "migrate");
    once.restart = RestartPolicy::Never;
    job::Spec spread = job(3, 1, "spread");
    spread.per_node_max = 1;
    runs(job_with_volume(), {kSelf});
    runs(once, {kSelf});
    runs(spread, {kSelf, kAnn, kBob});
    runs(job(), {kSelf});
    auto status = drain_status(view_, kSelf);
    ASSERT_EQ(status.size(), 4U);
    EXPECT_EQ(status[0].detail, "its volume is on self");
    EXPECT_EQ(to_string(status[1].state), "running");
    EXPECT_EQ(status[2].detail,
              "ann has the maximum number of replicas; bob has the maximum number of replicas");
    EXPECT_EQ(to_string(status[3].state), "pending");
    claims(kBob, job(), 0, 2, ClaimState::Starting);
    status = drain_status(view_, kSelf);
    EXPECT_EQ(status[3].detail, "its replacement is starting on bob");
}

TEST_F(MaintainedNodes, StoredSettingsApplyFromTheStartButTheirMoveDoesNot) {
    NodeFacts configured = facts_of("self");
    configured.labels = {{"disk", "hdd"}, {"gpu", "yes"}};
    NodeSettings stored{.mode = {.value = NodeMode::Cordoned}, .move = ReplicaMove{}};
    stored.labels.set["disk"] = "ssd";
    stored.labels.removed.emplace_back("gpu");
    maintenance_.start(kMorning, {}, stored);
    const NodeFacts facts = maintenance_.applied_to(configured);
    EXPECT_EQ(facts.labels, (std::map<std::string, std::string>{{"disk", "ssd"}}));
    EXPECT_TRUE(facts.availability == Availability{.mode = NodeMode::Cordoned});
}

TEST_F(MaintainedNodes, DeadlinesAndMovesExpireByTheMonotonicClock) {
    const NodeSettings settings{.mode = {NodeMode::Drained, WallTime{70'000}},
                                .move = ReplicaMove{}};
    maintenance_.apply(kMorning, WallTime{10'000}, settings);
    EXPECT_TRUE(maintenance_.advance(kMorning, view_));
    EXPECT_TRUE(maintenance_.applied_to({}).availability.move.has_value());
    maintenance_.apply(kMorning, WallTime{900'000}, settings);
    EXPECT_TRUE(maintenance_.advance(kMorning + seconds{59}, view_));
    EXPECT_TRUE(maintenance_.applied_to({}).availability ==
                Availability{.mode = NodeMode::Drained});
    EXPECT_TRUE(maintenance_.advance(kMorning + seconds{60}, view_));
    EXPECT_TRUE(maintenance_.applied_to({}).availability.evicting);
    EXPECT_TRUE(maintenance_.wakeup() == kNever);
}

TEST_F(MaintainedNodes, ADepartureLastsWhileReplicasMoveAndNoLongerThanItsLimit) {
    runs(job(), {kSelf});
    claims(kAnn, job(), 0, 2, ClaimState::Starting);
    maintenance_.depart(kMorning, seconds{30});
    EXPECT_EQ(phase_after(seconds{0}), Departure::Announced);
    EXPECT_EQ(phase_after(seconds{29}), Departure::Moving);
    EXPECT_EQ(phase_after(seconds{30}), Departure::Finished);
}

TEST_F(MaintainedNodes, ADepartureWaitsForANodeWithRoomToTakeAReplica) {
    runs(job(), {kSelf});
    maintenance_.depart(kMorning, seconds{30});
    EXPECT_EQ(phase_after(seconds{20}), Departure::Moving);
    view_.facts.at(kAnn).capacity = view_.facts.at(kBob).capacity = {};
    EXPECT_EQ(phase_after(seconds{21}), Departure::Finished);
}

TEST_F(MaintainedNodes, ADepartureEndsAtOnceWhenAllOthersShutDown) {
    runs(job(), {kSelf});
    availability_of(kAnn).departure = availability_of(kBob).departure = Departure::Announced;
    maintenance_.depart(kMorning, seconds{30});
    EXPECT_EQ(phase_after(seconds{0}), Departure::Finished);
}

TEST_F(MaintainedNodes, ARebalanceSpreadsJobsFirstAndThenLevelsTheNodes) {
    runs(job(3), {kSelf, kBob, kSelf});
    runs(job(1, 1, "front"), {kSelf});
    runs(job_with_volume(), {kSelf});
    const auto plan = plan_rebalance(view_);
    ASSERT_EQ(plan.moves.size(), 2U);
    EXPECT_TRUE(plan.moves[0] == (PlannedMove{{"web", 2}, 1, kSelf, kAnn}));
    EXPECT_EQ(plan.moves[1].slot.job, "front");
    EXPECT_EQ(plan_rebalance(view_, {"front"}).moves.size(), 1U);
    availability_of(kSelf).mode = NodeMode::Cordoned;
    EXPECT_TRUE(plan_rebalance(view_).moves.empty());
}

TEST_F(MaintainedNodes, ARebalanceLeavesUnsteadyJobsAndKeepsSpreadPreferences) {
    runs(job(2), {kSelf, kSelf});
    claims(kSelf, job(2), 1, 1, ClaimState::Starting);
    EXPECT_TRUE(plan_rebalance(view_).moves.empty());
    job::Spec zoned = job(2, 1, "zoned");
    zoned.spread = {"node.zone"};
    view_.facts.at(kSelf).zone = "z2";
    runs(zoned, {kSelf, kAnn});
    EXPECT_TRUE(plan_rebalance(view_).moves.empty()) << "bob is empty, but in ann's zone";
}

TEST_F(MaintainedNodes, ASecondRebalanceMovesNothing) {
    const View empty = view_;
    const std::array nodes{kSelf, kSelf, kAnn, kBob};
    for (std::uint64_t seed = 1; seed <= 200; ++seed) {
        Random random{seed};
        view_ = empty;
        view_.facts.at(kBob).capacity.cpu_milli = static_cast<std::uint32_t>(2000 + 100 * seed);
        for (const auto* name : {"a", "b", "c", "d"}) {
            job::Spec spec = job(static_cast<std::uint32_t>(1 + random.below(5)), 1, name);
            spec.container.need = {static_cast<std::uint32_t>(100 + random.below(600)), kGiB / 8};
            spec.per_node_max = static_cast<std::uint32_t>(random.below(4));
            std::vector<NodeId> places(spec.replicas);
            for (NodeId& place : places) {
                place = nodes.at(random.below(nodes.size()));
            }
            runs(spec, places);
        }
        carry_out(plan_rebalance(view_));
        EXPECT_TRUE(plan_rebalance(view_).moves.empty()) << seed;
    }
}

}  // namespace
}  // namespace shoal::placement
