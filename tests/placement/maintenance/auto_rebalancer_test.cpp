// The plan of the automatic rebalance, its timing, and the advice about replicas that share a node.
#include "placement/controllers/auto_rebalancer.h"

#include "placement/controllers/node_maintenance.h"
#include "placement/failover/shared_replicas.h"
#include "placement/model/ledger.h"
#include "placement/rules/rebalance.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <vector>

namespace shoal::placement {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

// Two open nodes with room for eight replicas each. The replicas of "web" are both on this node.
class CrowdedNode : public ::testing::Test {
protected:
    CrowdedNode() {
        view_.facts[kSelf] = facts_of("self", {8000, 8 * kGiB});
        add_node(kAnn, "ann");
        runs(web_, {kSelf, kSelf});
        rebalancer_.configure(now_, {.is_automatic = true});
    }

    void add_node(const NodeId& node, const std::string& name) {
        view_.facts[node] = facts_of(name, {8000, 8 * kGiB});
        view_.see(now_, PeerChanged{node, Standing::Alive});
    }

    void claims(const NodeId& node, const job::Spec& spec, std::uint32_t index, Epoch epoch,
                ClaimState state) {
        Claim claim = claim_of(spec, index, epoch, state);
        claim.need = reserved(spec);
        view_.see(ClaimSeen{node, claim.slot, epoch, claim});
    }

    void runs(const job::Spec& spec, const std::vector<NodeId>& nodes) {
        view_.see(JobChanged{spec.name, ++gen_, spec});
        for (std::uint32_t index = 0; index < nodes.size(); ++index) {
            claims(nodes[index], spec, index, 1, ClaimState::Healthy);
        }
    }

    void fill_ann(bool with_tasks) {
        job::Spec filler = job(8, 1, "filler");
        filler.batch.enabled = with_tasks;
        filler.priority = -1;
        filler.restart = with_tasks ? RestartPolicy::Never : RestartPolicy::Always;
        filler.constraints = {{"node.name", Constraint::Op::Equals, "ann"}};
        runs(filler, std::vector<NodeId>(8, kAnn));
    }

    // Returns whether a move is offered after that time.
    bool moves_after(Duration duration) {
        for (const Instant end = now_ + duration; now_ < end; now_ += seconds{1}) {
            (void)rebalancer_.advance(now_, {view_, flaps_, {}, true});
        }
        return rebalancer_.move().has_value();
    }

    Instant now_ = kMorning;
    std::uint64_t gen_ = 0;
    job::Spec web_ = job(2, 1, "web");
    View view_{.self = kSelf};
    Flaps flaps_;
    AutoRebalancer rebalancer_;
};

TEST_F(CrowdedNode, AReplicaMovesOnlyAfterTheQuietTime) {
    EXPECT_FALSE(moves_after(seconds{119}));
    ASSERT_TRUE(moves_after(seconds{4}));
    EXPECT_EQ(rebalancer_.move()->to, kAnn);
}

TEST_F(CrowdedNode, AMoveThatWaitsForRoomIsWithdrawnOnceTheReplicasAreSpread) {
    fill_ann(true);
    ASSERT_TRUE(moves_after(seconds{123}));
    const std::uint32_t other = 1 - rebalancer_.move()->slot.index;
    claims(kSelf, web_, other, 1, ClaimState::Stopped);
    claims(kAnn, web_, other, 2, ClaimState::Healthy);
    EXPECT_FALSE(moves_after(seconds{2}));
}

TEST_F(CrowdedNode, ASuspicionOrACordonWithdrawsTheMoveAndRestartsTheQuietTime) {
    ASSERT_TRUE(moves_after(seconds{123}));
    view_.see(now_, PeerChanged{kAnn, Standing::Suspect});
    EXPECT_FALSE(moves_after(minutes{3}));
    view_.see(now_, PeerChanged{kAnn, Standing::Alive});
    EXPECT_FALSE(moves_after(seconds{119}));
    ASSERT_TRUE(moves_after(seconds{4}));
    view_.facts.at(kAnn).availability.mode = NodeMode::Cordoned;
    EXPECT_FALSE(moves_after(minutes{3}));
    view_.facts.at(kAnn).availability.mode = NodeMode::Open;
    EXPECT_FALSE(moves_after(seconds{119}));
    EXPECT_TRUE(moves_after(seconds{6}));
}

TEST_F(CrowdedNode, ADeadMemberDoesNotPreventMoves) {
    add_node(kBob, "bob");
    view_.see(now_, PeerChanged{kBob, Standing::Dead});
    EXPECT_TRUE(moves_after(seconds{123}));
}

TEST_F(CrowdedNode, ARebalancerThatIsOffOrAloneNeedsNoWakeup) {
    ASSERT_TRUE(moves_after(seconds{123}));
    rebalancer_.configure(now_, {});
    EXPECT_FALSE(moves_after(seconds{1}));
    EXPECT_EQ(rebalancer_.wakeup(), kNever);
    view_.see(now_, PeerChanged{kAnn, Standing::Left});
    rebalancer_.configure(now_, {.is_automatic = true});
    EXPECT_FALSE(moves_after(seconds{1}));
    EXPECT_EQ(rebalancer_.wakeup(), kNever);
}

TEST_F(CrowdedNode, AFlappingNodeReceivesNothing) {
    rebalancer_.configure(now_, {true, 1000});
    for (int i = 0; i < 3; ++i) {
        flaps_.returned(now_, kAnn);
    }
    EXPECT_FALSE(moves_after(seconds{20}));
    EXPECT_FALSE(moves_after(seconds{80}));
    EXPECT_TRUE(moves_after(seconds{40}));
}

TEST_F(CrowdedNode, AFailedReplacementPausesTheJobAndDoesNotFailTheNextMove) {
    ASSERT_TRUE(moves_after(seconds{123}));
    claims(kAnn, web_, rebalancer_.move()->slot.index, 2, ClaimState::Failed);
    EXPECT_FALSE(moves_after(seconds{2}));
    EXPECT_FALSE(moves_after(seconds{595}));
    bool moves = false;
    for (int second = 0; second < 40 && !moves; ++second) {
        moves = moves_after(seconds{1});
    }
    EXPECT_TRUE(moves_after(seconds{5}));
}

TEST_F(CrowdedNode, AMoveWaitsForBatchTasksForALimitedTime) {
    fill_ann(true);
    EXPECT_TRUE(moves_after(minutes{16}));
    EXPECT_FALSE(moves_after(minutes{2}));
}

TEST_F(CrowdedNode, APlanCountsOnNoPreemption) {
    fill_ann(false);
    EXPECT_TRUE(plan_spreading(view_, kSelf).empty());
    const auto shared = shared_replicas(view_);
    ASSERT_EQ(shared.size(), 1U);
    EXPECT_EQ(shared.front().remedy, SpreadRemedy::Blocked);
}

TEST_F(CrowdedNode, JobsThatCouldLoseRequestsOrDataNeedAnOperator) {
    const std::vector<std::function<void(job::Spec&)>> changes{
        [](job::Spec& spec) { spec.update.order = job::UpdateOrder::StopFirst; },
        [](job::Spec& spec) { spec.container.process.host_network = true; },
        [](job::Spec& spec) { spec.container.ports.push_back({.container_port = 80}); },
        [](job::Spec& spec) {
            spec.container.mounts.push_back({MountKind::Bind, "/srv", "/d"});
        },
    };
    EXPECT_EQ(shared_replicas(view_).at(0).remedy, SpreadRemedy::Automatic);
    for (const auto& change : changes) {
        job::Spec spec = web_;
        change(spec);
        runs(spec, {kSelf, kSelf});
        EXPECT_FALSE(automatic_move_obstacle(view_, spec).empty());
        EXPECT_TRUE(plan_spreading(view_, kSelf).empty());
        EXPECT_NE(shared_replicas(view_).at(0).remedy, SpreadRemedy::Automatic);
    }
}

TEST_F(CrowdedNode, AnUnhealthyJobStaysAndLoadIsNotLevelled) {
    claims(kSelf, web_, 0, 1, ClaimState::Unhealthy);
    for (const char* name : {"a", "b", "c", "d"}) {
        runs(job(1, 1, name), {kSelf});
    }
    EXPECT_TRUE(plan_spreading(view_, kSelf).empty());
    EXPECT_FALSE(plan_rebalance(view_).moves.empty());
}

TEST_F(CrowdedNode, OnlyOneReplicaOfAGroupMovesAtATime) {
    add_node(kBob, "bob");
    view_.see(JobChanged{"web", ++gen_, std::nullopt});
    runs(job(1, 1, "app/a"), {kSelf});
    runs(job(1, 1, "app/b"), {kSelf});
    runs(job(1, 1, "app/c"), {kAnn});
    runs(job(1, 1, "app/d"), {kAnn});
    const auto moves = plan_spreading(view_, kSelf);
    ASSERT_EQ(moves.size(), 1U);
    EXPECT_EQ(moves.front().to, kBob);
    EXPECT_TRUE(plan_spreading(view_, kAnn).empty());
    view_.facts.at(kAnn).availability.move = ReplicaMove{{"app/c", 0}, 1, kBob};
    EXPECT_TRUE(plan_spreading(view_, kSelf).empty());
}

TEST_F(CrowdedNode, AnOperatorsMoveTakesPrecedence) {
    NodeMaintenance maintenance;
    maintenance.apply(now_, RebalanceSetting{true, 1000});
    const auto published_after = [&](Duration time) {
        maintenance.rebalance(now_ + time, {view_, flaps_, {}, true});
        (void)maintenance.advance(now_ + time, view_);
        return maintenance.applied_to({}).availability.move;
    };
    EXPECT_FALSE(published_after({}));
    EXPECT_TRUE(published_after(seconds{2}));
    const ReplicaMove manual{{"other", 0}, 1, kAnn};
    maintenance.apply(now_ + seconds{2}, {}, {.move = manual});
    EXPECT_EQ(published_after(seconds{3}), manual);
}

TEST_F(CrowdedNode, TheAdviceEndsWhenNoOtherNodeCouldHaveFewerReplicas) {
    const auto shared = shared_replicas(view_);
    ASSERT_EQ(shared.size(), 1U);
    EXPECT_EQ(std::tuple(shared[0].node, shared[0].count, shared[0].total, shared[0].target),
              std::tuple(kSelf, 2U, 2U, kAnn));
    runs(job(3, 1, "web"), {kSelf, kSelf, kAnn});
    EXPECT_TRUE(shared_replicas(view_).empty());
}

}  // namespace
}  // namespace shoal::placement
