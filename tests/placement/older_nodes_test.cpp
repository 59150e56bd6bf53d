// Which jobs are sealed, and which members are left out of them.
#include "placement/rules/older_nodes.h"

#include "node/base/level.h"
#include "node/job/sealed.h"
#include "placement/executor/executor.h"
#include "placement/rules/slots.h"
#include "tests/placement/words.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct OlderNodes : testing::Test {
    OlderNodes() {
        view.self = kSelf;
        joins(kSelf, kLevel);
    }

    void joins(const NodeId& node, std::uint32_t level) {
        auto facts = facts_of("node");
        facts.level = level;
        view.see(FactsSeen{node, facts});
        if (node != kSelf) view.see(kMorning, {node, Standing::Alive, false});
    }

    [[nodiscard]] std::uint32_t seal() const {
        return job::seal_level(stored_form(view, spec).value());
    }

    View view;
    job::Spec spec = job();
};

TEST_F(OlderNodes, AJobIsSealedForANewFieldOrOnceAnUnsupportedNodeIsKnown) {
    joins(kAnn, kSupportedLevel);
    EXPECT_EQ(seal(), 0U);
    joins(kBob, kSupportedLevel - 1);
    view.see(kMorning, {kBob, Standing::Left, false});
    EXPECT_EQ(seal(), kSupportedLevel);
    spec.separate_volumes = true;
    EXPECT_EQ(seal(), kLevel);
}

TEST_F(OlderNodes, ALargeBatchIsPackedOnceItIsSealedForThatAndThenStaysSealed) {
    spec.restart = RestartPolicy::Never;
    spec.batch.enabled = true;
    spec.replicas = 100;
    EXPECT_EQ(seal(), 0U);
    spec.replicas = 101;
    view.see(JobChanged{spec.name, 1, spec, kPackedResultsLevel - 1});
    EXPECT_FALSE(packs_results(view, spec.name));
    EXPECT_EQ(seal(), kPackedResultsLevel);
    view.see(JobChanged{spec.name, 2, spec, kPackedResultsLevel});
    EXPECT_TRUE(packs_results(view, spec.name));
    spec.replicas = 100;
    EXPECT_EQ(seal(), kPackedResultsLevel);
}

TEST_F(OlderNodes, GetNoNewReplicaButKeepThoseOfTheJobsThatTheyCanRead) {
    joins(kAnn, kSupportedLevel - 1);
    joins(kBob, kSupportedLevel);
    view.see(JobChanged{spec.name, 1, spec});
    EXPECT_EQ(unfit_by_facts(view, kAnn, spec).at(0).detail, kNeedsUpgrade);
    EXPECT_TRUE(unfit_by_facts(view, kBob, spec).empty());
    EXPECT_EQ(out_of_place_at(view, spec, kAnn, 0), "");
    view.see(JobChanged{spec.name, 2, spec, kLevel});
    EXPECT_EQ(out_of_place_at(view, spec, kBob, 0), kNeedsUpgrade);
    spec.global = true;
    EXPECT_EQ(wanted_slots(view, spec).size(), 1U);
    joins(kAnn, kLevel);
    EXPECT_EQ(wanted_slots(view, spec).size(), 2U);
}

TEST_F(OlderNodes, AwardNothingThatTheyMayHaveReduced) {
    joins(kAnn, kSupportedLevel - 1);
    joins(kBob, kSupportedLevel);
    view.see(JobChanged{spec.name, 1, spec});
    Executor executor{view, ExecutorConfig{}, Random{1}, {}};
    const Award award{.request = 1, .spec = job(), .slots = {{.index = 0, .epoch = 1}}};
    Effects out;
    executor.awarded(kMorning, award, kAnn, out);
    EXPECT_TRUE(out.empty());
    executor.awarded(kMorning, award, kBob, out);
    EXPECT_FALSE(out.empty());
}

}  // namespace
}  // namespace shoal::placement
