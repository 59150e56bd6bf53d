// Which jobs are sealed, and which members are left out of them.
#include "placement/rules/older_nodes.h"

#include "node/job/sealed.h"
#include "placement/executor/executor.h"
#include "placement/rules/platforms.h"
#include "placement/rules/slots.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct OlderNodes : testing::Test {
    OlderNodes() {
        view.self = kSelf;
        joins(kSelf, kLevel);
        spec.naming.isolated = true;  // level 3
    }

    void joins(const NodeId& node, std::uint32_t level) {
        auto facts = facts_of("node");
        facts.level = level;
        view.see(FactsSeen{node, facts});
        if (node != kSelf) view.see(kMorning, {node, Standing::Alive, false});
    }

    [[nodiscard]] bool is_sealed() const {
        return job::seal_level(stored_form(view, spec).value()) != 0;
    }

    View view;
    job::Spec spec = job();
};

TEST_F(OlderNodes, AJobThatAReleaseKnowsIsSealedOnlyIfThatExcludesNobodyWhoCanRunIt) {
    EXPECT_FALSE(is_sealed());
    joins(kAnn, kFirstLevel);
    EXPECT_TRUE(is_sealed());
    view.see(kMorning, {kBob, Standing::Alive, false});
    EXPECT_FALSE(is_sealed()) << "its level is not known yet";
    joins(kBob, kOneNetworkLevel);
    EXPECT_FALSE(is_sealed());
    view.see(kMorning, {kBob, Standing::Left, false});
    EXPECT_TRUE(is_sealed());
    spec.naming.isolated = false;
    EXPECT_FALSE(is_sealed());
    spec.container.ports = {{.host_port = 80, .container_port = 80, .shared = true}};
    EXPECT_TRUE(is_sealed());
}

TEST_F(OlderNodes, ALargeBatchIsSealedForPacksOnceNoMemberIsOlderAndThenStaysSo) {
    const auto seal = [&] { return job::seal_level(stored_form(view, spec).value()); };
    spec.restart = RestartPolicy::Never;
    spec.batch.enabled = true;
    spec.replicas = 100;
    EXPECT_EQ(seal(), job::kSealLevel);
    spec.replicas = 101;
    joins(kAnn, kPackedResultsLevel - 1);
    EXPECT_EQ(seal(), job::kSealLevel);
    view.see(JobChanged{spec.name, 1, spec, job::kSealLevel});
    EXPECT_FALSE(packs_results(view, spec.name));
    joins(kAnn, kLevel);
    EXPECT_FALSE(late_seal(view, spec.name).has_value()) << "an upgrade changes no stored job";
    EXPECT_EQ(seal(), kPackedResultsLevel);
    view.see(JobChanged{spec.name, 2, spec, kPackedResultsLevel});
    joins(kBob, kPackedResultsLevel - 1);
    EXPECT_TRUE(packs_results(view, spec.name));
    EXPECT_TRUE(is_too_old(view, kBob, spec.name));
    EXPECT_EQ(seal(), kPackedResultsLevel);
}

TEST_F(OlderNodes, GetNoSlotAndKeepNoReplicaUntilTheyAreUpgraded) {
    joins(kAnn, kFirstLevel);
    joins(kBob, kOneNetworkLevel);
    view.see(JobChanged{spec.name, 1, spec});
    EXPECT_EQ(out_of_place_at(view, spec, kAnn, 0), kNeedsUpgrade);
    EXPECT_EQ(out_of_place_at(view, spec, kBob, 0), "");
    spec.global = true;
    EXPECT_EQ(wanted_slots(view, spec).size(), 2U);
    view.see(JobChanged{spec.name, 2, spec, job::kSealLevel});
    EXPECT_EQ(wanted_slots(view, spec).size(), 1U);
    joins(kAnn, kLevel);
    EXPECT_EQ(wanted_slots(view, spec).size(), 2U);
}

TEST_F(OlderNodes, AwardNothingThatTheyMayHaveReduced) {
    joins(kAnn, kFirstLevel);
    joins(kBob, kOneNetworkLevel);
    view.see(JobChanged{spec.name, 1, spec});
    Executor executor{view, ExecutorConfig{}, Random{1}, {}};
    const Award award{.request = 1, .spec = job(), .slots = {{.index = 0, .epoch = 1}}};
    Effects out;
    executor.awarded(kMorning, award, kAnn, out);
    EXPECT_TRUE(out.empty());
    executor.awarded(kMorning, award, kBob, out);
    EXPECT_FALSE(out.empty());
}

TEST(StoredArchitectures, AreLeftOutOnlyBesideANodeOfAnOlderReleaseThanTheLast) {
    const job::Architectures both{job::kArchitectures.begin(), job::kArchitectures.end()};
    const auto stored_beside = [&](std::uint32_t level) {
        View view;
        view.see(FactsSeen{{0, 1}, NodeFacts{.level = level}});
        return architectures_to_store(view, {.name = "web"}, both);
    };
    EXPECT_EQ(stored_beside(kProjectReleaseLevel), both);
    EXPECT_EQ(stored_beside(kOneNetworkLevel), job::Architectures{});
}

}  // namespace
}  // namespace shoal::placement
