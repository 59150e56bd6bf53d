// A replacement waits for the callers of replicas that register themselves.
#include "node/base/cause.h"
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct ReplicaCallers : testing::Test {
    void SetUp() override {
        (void)node.starts();
        (void)node.meets(kAnn);
        (void)node.waits(seconds{5});  // The claims of a node that has just appeared are in doubt.
    }

    Effects replaces_registered() {
        Claim before = claim_of(spec, 0, 1);
        before.registered = passing;
        (void)node.learns(spec);
        (void)node.sees(kAnn, before);
        (void)node.takes(spec, {{.epoch = 2, .replaces = Replaces{kAnn, 1}}});
        return node.reports(next, ContainerState::Running);
    }

    Effects is_replaced(const SelfRegistration& own, const SelfRegistration& of_successor) {
        (void)node.learns(spec);
        (void)node.runs(spec);
        (void)node.registers(old, own);
        Claim successor = claim_of(spec, 0, 2);
        successor.replaces = Replaces{kSelf, 1};
        successor.registered = of_successor;
        return node.sees(kAnn, successor);
    }

    Claim stays_unregistered_in(const ProjectRelease& release) {
        const job::Spec good = std::exchange(spec, job(1, 2, "shop/web"));
        spec.linger_ms = good.linger_ms;
        spec.before = job::Before{.container = good.container,
                                  .template_gen = good.template_gen,
                                  .template_hash = good.template_hash};
        spec.marks = job::ReleaseMarks{.reverts = true};
        node.view().releases[release_name(spec)] = release;
        (void)replaces_registered();
        return last_claim(node.waits(minutes{10}), next);
    }

    bool stops_within(int limit) { return has<StopContainer>(node.waits(seconds{limit})); }

    LoneExecutor node;
    job::Spec spec = job(1, 1, "shop/web");
    ContainerId old{{"shop/web", 0}, 1};
    ContainerId next{{"shop/web", 0}, 2};
    SelfRegistration passing{{{1, true}, {2, false}}, 40'000};
};

TEST_F(ReplicaCallers, TheTrialLastsUntilAllNamesAreAsHealthyAsBefore) {
    EXPECT_FALSE(stands(last_claim(replaces_registered(), next)));
    for (const auto& names :
         {SelfRegistration::Names{{1, true}}, SelfRegistration::Names{{1, false}, {2, true}}}) {
        Effects out = node.registers(next, {names});
        LoneExecutor::append(out, node.waits(seconds{30}));
        EXPECT_FALSE(stands(last_claim(out, next)));
    }
    (void)node.registers(next, passing);
    const Claim proven = last_claim(node.waits(seconds{2}), next);
    EXPECT_TRUE(stands(proven) && proven.detail.empty());
}

TEST_F(ReplicaCallers, AVersionWithoutAClientGoesOnWithARemark) {
    (void)replaces_registered();
    const Claim late = last_claim(node.waits(minutes{2}), next);
    EXPECT_TRUE(stands(late));
    EXPECT_EQ(late.detail_code.cause, Cause::Unregistered);
}

TEST_F(ReplicaCallers, AReleaseWithRollbackDoesNotAcceptAVersionWithoutAClient) {
    EXPECT_FALSE(stands(stays_unregistered_in({.rollback = true})));
}

TEST_F(ReplicaCallers, AHandoverWithoutRollbackAcceptsAVersionWithoutAClient) {
    EXPECT_TRUE(stands(stays_unregistered_in({.rollback = false})));
}

TEST_F(ReplicaCallers, AJobWithoutLingerMayDropItsClient) {
    spec.linger_ms = 0;
    EXPECT_TRUE(stands(stays_unregistered_in({.rollback = true})));
}

TEST_F(ReplicaCallers, OneThatRegistersAsFailingReplacesNothing) {
    (void)replaces_registered();
    (void)node.registers(next, {{{1, false}, {2, false}}});
    EXPECT_FALSE(stands(last_claim(node.waits(minutes{10}), next)));
}

TEST_F(ReplicaCallers, TheOldReplicaLingersAsLongAsCallersKeepLists) {
    EXPECT_TRUE(is_lingering(last_claim(is_replaced(passing, passing), old)));
    EXPECT_FALSE(stops_within(39));
    EXPECT_TRUE(stops_within(1));
}

TEST_F(ReplicaCallers, PreStopHooksRunAfterThat) {
    spec.container.pre_stop = {{.command = {"flush"}}};
    (void)is_replaced(passing, passing);
    EXPECT_FALSE(has<CheckContainer>(node.waits(seconds{39})));
    const Effects out = node.waits(seconds{2});
    EXPECT_TRUE(has<CheckContainer>(out) && !has<StopContainer>(out));
}

TEST_F(ReplicaCallers, TheJobSetsTheTimeAlsoWithoutARegistration) {
    spec.linger_ms = 10'000;
    (void)is_replaced({}, {});
    EXPECT_FALSE(stops_within(9));
    EXPECT_TRUE(stops_within(1));
}

TEST_F(ReplicaCallers, TheLastListedReplicaDoesNotLinger) {
    (void)is_replaced(passing, {});
    EXPECT_TRUE(stops_within(1));
}

TEST_F(ReplicaCallers, NorDoesOneThatHasToStopFirst) {
    spec.update.order = job::UpdateOrder::StopFirst;
    (void)is_replaced(passing, passing);
    EXPECT_TRUE(stops_within(1));
}

TEST_F(ReplicaCallers, StoppingTheJobEndsIt) {
    (void)is_replaced(passing, passing);
    spec.replicas = 0;
    (void)node.learns(spec, 2);
    EXPECT_TRUE(stops_within(1));
}

TEST_F(ReplicaCallers, LeavingTheClusterEndsIt) {
    (void)is_replaced(passing, passing);
    (void)node.drains();
    EXPECT_TRUE(stops_within(1));
}

}  // namespace
}  // namespace shoal::placement
