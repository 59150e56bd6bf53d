// Which replicas wait for batch tasks to end, and which were preempted, according to a view.
#include "placement/rules/room/queued_work.h"

#include "node/base/cause.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

// Both nodes have room for four replicas.
struct QueuedWorkTest : testing::Test {
    QueuedWorkTest() {
        view.see(FactsSeen{kSelf, facts_of("self")});
        view.see(FactsSeen{kAnn, facts_of("ann")});
        view.see(kMorning, PeerChanged{kAnn, Standing::Alive});
    }

    static job::Spec backlog(std::uint32_t tasks) {
        auto out = job(tasks, 1, "night");
        out.batch.enabled = true;
        return out;
    }

    void claims(const NodeId& node, Claim claim) {
        claim.need = {1000, kGiB};
        view.see(ClaimSeen{node, claim.slot, claim.epoch, claim});
    }

    void runs(const NodeId& node, const job::Spec& spec, std::uint32_t replicas) {
        view.see(JobChanged{spec.name, 1, spec});
        for (std::uint32_t index = 0; index < replicas; ++index) {
            claims(node, claim_of(spec, index, 1));
        }
    }

    QueuedReplicas queued(const job::Spec& spec, Instant now = kMorning) {
        view.see(JobChanged{spec.name, 1, spec});
        return QueuedWork{view, now}.of(spec);
    }

    View view{.self = kSelf};
};

TEST_F(QueuedWorkTest, AReplicaIsQueuedWhereItFitsOnceTheTasksHaveEnded) {
    runs(kAnn, job(4, 1, "db"), 4);
    EXPECT_EQ(queued(job(2)).count, 0U) << "services do not end";
    runs(kSelf, backlog(10), 4);
    EXPECT_EQ(queued(job(2)).count, 2U);
    EXPECT_EQ(queued(job(2)).nodes, std::vector<NodeId>{kSelf});
    EXPECT_EQ(queued(backlog(10)).count, 6U);
    auto large = job();
    large.container.need.cpu_milli = 5000;
    EXPECT_EQ(queued(large).count, 0U);
}

TEST_F(QueuedWorkTest, WhatWaitsForSomethingElseIsNotQueued) {
    auto limited = backlog(10);
    limited.batch.parallelism = 5;
    runs(kSelf, limited, 4);
    EXPECT_EQ(queued(limited).count, 1U);
    EXPECT_EQ(unplaced_slots(view, limited, kMorning).size(), 1U);

    auto dependent = job();
    dependent.after = {{.job = "absent"}};
    EXPECT_EQ(queued(dependent).count, 0U);

    auto with_data = job(2);
    with_data.container.mounts = {{.source = "data", .target = "/data"}};
    view.see(VolumeSeen{kAnn, volumes_of(with_data.container.mounts, 0).front(), VolumeRecord{}});
    EXPECT_EQ(queued(with_data).count, 1U) << "the first replica is bound to the other node";
}

TEST_F(QueuedWorkTest, AReplicaOfAnAbsentNodeIsQueuedOnceItIsLost) {
    runs(kSelf, backlog(4), 4);
    runs(kAnn, job(), 1);
    view.see(kMorning, PeerChanged{kAnn, Standing::Unreachable});
    EXPECT_EQ(queued(job()).count, 0U);
    EXPECT_EQ(queued(job(), kMorning + minutes{1}).count, 1U);
}

TEST_F(QueuedWorkTest, APreemptionIsRememberedUntilTheSlotIsPlacedOrTheJobIsRemoved) {
    const SlotId slot{"web", 0};
    const auto preempt = [&](Epoch epoch) {
        auto claim = claim_of(job(), 0, epoch, ClaimState::Draining);
        claim.detail_code.cause = Cause::Preempted;
        claims(kAnn, claim);
        view.see(ClaimSeen{kAnn, slot, epoch, std::nullopt});
    };
    runs(kAnn, job(), 1);
    preempt(1);
    EXPECT_TRUE(view.preempted.contains(slot));
    claims(kAnn, claim_of(job(), 0, 2));
    EXPECT_TRUE(view.preempted.empty());
    preempt(1);
    EXPECT_TRUE(view.preempted.empty()) << "its successor was seen first";
    preempt(2);
    EXPECT_TRUE(view.preempted.contains(slot));
    view.see(JobChanged{"web", 2, std::nullopt});
    EXPECT_TRUE(view.preempted.empty());
}

}  // namespace
}  // namespace shoal::placement
