// The wait for dependencies after a boot.
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

struct BootOrder : testing::Test {
    BootOrder() {
        app.after = {{.job = "db", .condition = After::Condition::Healthy}};
        (void)lone.starts();
    }

    // The log of the node still shows its replicas as healthy.
    void reboot(const std::vector<job::Spec>& own) {
        for (const job::Spec& spec : own) {
            (void)lone.runs(spec);
        }
        lone = LoneExecutor{lone.disk()};
        (void)lone.learns(db);
        for (const job::Spec& spec : own) {
            (void)lone.learns(spec);
            (void)lone.sees(kSelf, claim_of(spec, 0, 1));
        }
    }

    void database_on_ann(ClaimState state, Standing standing = Standing::Alive) {
        (void)lone.meets(kAnn, standing);
        (void)lone.sees(kAnn, claim_of(db, 0, 1, state));
    }

    static std::vector<std::string> started(const Effects& effects) {
        std::vector<std::string> out;
        for (const auto& start : all<StartContainer>(effects)) {
            out.push_back(start.id.slot.job);
        }
        return out;
    }

    LoneExecutor lone;
    job::Spec db = job(1, 1, "db");
    job::Spec app = job(1, 1, "app");
};

TEST_F(BootOrder, AReplicaWaitsForADependencyOnItsOwnNodeButOnlyOnce) {
    reboot({app, db});
    const auto effects = lone.starts();
    EXPECT_THAT(started(effects), ElementsAre("db"));
    EXPECT_EQ(last_claim(effects, {{"app", 0}, 1}).detail, "waiting for db to be healthy");
    EXPECT_THAT(started(lone.waits(seconds{60})), IsEmpty());
    (void)lone.reports({{"db", 0}, 1}, ContainerState::Running);
    EXPECT_THAT(started(lone.waits(seconds{1})), ElementsAre("app"));
    (void)lone.reports({{"db", 0}, 1}, ContainerState::Exited, 1);
    (void)lone.reports({{"app", 0}, 1}, ContainerState::Exited, 1);
    EXPECT_THAT(started(lone.waits(seconds{1})), testing::UnorderedElementsAre("app", "db"));
}

TEST_F(BootOrder, TheWaitForAnAbsentNodeEnds) {
    reboot({app});
    database_on_ann(ClaimState::Healthy, Standing::Unreachable);
    EXPECT_THAT(started(lone.starts()), IsEmpty());
    EXPECT_THAT(started(lone.waits(seconds{119})), IsEmpty());
    EXPECT_THAT(started(lone.waits(seconds{2})), ElementsAre("app"));
}

TEST_F(BootOrder, AFailedDependencyIsNotWaitedFor) {
    reboot({app});
    database_on_ann(ClaimState::Starting);
    EXPECT_THAT(started(lone.starts()), IsEmpty());
    database_on_ann(ClaimState::Failed);
    EXPECT_THAT(started(lone.waits(seconds{1})), ElementsAre("app"));
}

TEST_F(BootOrder, ANodeThatHasNotBeenHeardMayHaveLostItsPowerToo) {
    reboot({app});
    database_on_ann(ClaimState::Healthy);
    lone.view().unsynced.add(kAnn, kMorning);
    EXPECT_THAT(started(lone.starts()), IsEmpty());
    EXPECT_THAT(started(lone.waits(seconds{11})), ElementsAre("app"));
}

TEST_F(BootOrder, TheDependenciesOfACompletedJobCountAndAreRecorded) {
    auto migration = job(1, 1, "migration");
    migration.after = app.after;
    app.after = {{.job = "migration", .condition = After::Condition::Complete}};
    reboot({app, db});
    (void)lone.learns(migration);
    EXPECT_THAT(started(lone.starts()), ElementsAre("db"));
    (void)lone.reports({{"db", 0}, 1}, ContainerState::Running);
    const auto starts = all<StartContainer>(lone.waits(seconds{1}));
    ASSERT_EQ(starts.size(), 1U);
    EXPECT_THAT(starts[0].dependencies, ElementsAre("migration", "db"));
}

}  // namespace
}  // namespace shoal::placement
