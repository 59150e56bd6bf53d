// Which replicas of a node are stopped for a job with a higher priority.
#include "placement/rules/room/victims.h"

#include "tests/placement/room/sized_jobs.h"

#include <gmock/gmock.h>

namespace shoal::placement {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

struct Victims : testing::Test {
    Victims() { view.see(JobChanged{urgent.name, 1, urgent}); }

    // Each replica is healthy, and younger than those before it.
    Occupant& runs(const job::Spec& spec, std::uint32_t index = 0) {
        const SlotId slot{spec.name, index};
        view.see(JobChanged{spec.name, 1, spec});
        view.see(ClaimSeen{kSelf, slot, 1, claim_of(spec, index, 1)});
        return occupants.emplace_back(
            Occupant{{slot, 1}, spec.container.need, false, WallTime{std::ssize(occupants)}});
    }

    [[nodiscard]] VictimChoice choice(std::uint32_t lack,
                                      Preemption scope = Preemption::Any) const {
        return choose_victims(view, urgent, scope, occupants, {lack, 0});
    }

    [[nodiscard]] std::vector<std::string> names(std::uint32_t lack,
                                                 Preemption scope = Preemption::Any) const {
        std::vector<std::string> out;
        for (const Occupant& victim : choice(lack, scope).victims) {
            out.push_back(to_string(victim.id.slot));
        }
        return out;
    }

    View view{.self = kSelf};
    job::Spec urgent = sized_service("urgent", 1000, 10);
    std::vector<Occupant> occupants;
};

TEST_F(Victims, HaveTheLowestPriorityAndThenAreTheYoungest) {
    runs(sized_service("lowest", 1000, -1));
    runs(sized_service("old", 1000));
    runs(sized_service("young", 1000));
    runs(sized_service("higher", 1000, 1));
    EXPECT_THAT(names(1000), ElementsAre("lowest.0"));
    EXPECT_THAT(names(1001), UnorderedElementsAre("lowest.0", "young.0"));
    EXPECT_EQ(choice(1001).harm, (Harm{.priority = 0, .precious = 2, .replicas = 2}));
}

TEST_F(Victims, WithVolumesOrAsLastHealthyReplicasComeLast) {
    const auto pair = sized_service("pair", 1000, 0, 2);
    auto db = sized_service("db", 1000, 0, 2);
    db.container.mounts = {{.source = "data", .target = "/data"}};
    runs(sized_batch("tasks", 1000));
    for (const auto& spec : {pair, db}) {
        runs(spec, 0);
        runs(spec, 1);
    }
    EXPECT_THAT(names(2000), UnorderedElementsAre("pair.1", "tasks.0"));
    EXPECT_EQ(choice(2000).harm.precious, 0U);
    EXPECT_EQ(choice(3000).harm.precious, 1U);
}

TEST_F(Victims, SpareTheOnlyReplicaOfAServiceThatIsStillStarting) {
    runs(sized_batch("tasks", 1000));
    const auto blog = sized_service("blog", 1000);
    const SlotId slot = runs(blog).id.slot;
    view.see(ClaimSeen{kSelf, slot, 1, claim_of(blog, 0, 1, ClaimState::Starting)});
    EXPECT_THAT(names(1000), ElementsAre("tasks.0"));
}

TEST_F(Victims, AreNeverMigrationsThatAServiceWaitsFor) {
    runs(sized_batch("migrate", 1000));
    EXPECT_THAT(names(1000), ElementsAre("migrate.0"));
    auto web = sized_service("web", 1000);
    web.after = {{.job = "migrate", .condition = After::Condition::Complete}};
    view.see(JobChanged{web.name, 1, web});
    EXPECT_THAT(names(1000), IsEmpty());
}

TEST_F(Victims, AreNeverSuperfluous) {
    runs(sized_service("large", 2000));
    runs(sized_service("small", 500));
    runs(sized_service("tiny", 250));
    EXPECT_THAT(names(2000), ElementsAre("large.0"));
    EXPECT_THAT(names(2250), UnorderedElementsAre("large.0", "tiny.0"));
    EXPECT_THAT(names(0), IsEmpty());
}

TEST_F(Victims, AreNoneIfAllTogetherAreNotEnough) {
    runs(sized_service("low", 1000));
    runs(sized_service("equal", 1000, urgent.priority));
    runs(sized_service("higher", 1000, urgent.priority + 1));
    EXPECT_THAT(names(1001), IsEmpty());
    EXPECT_THAT(choose_victims(view, urgent, Preemption::Any, occupants, {1, kGiB}).victims,
                IsEmpty());
}

TEST_F(Victims, ThatStopAnywayComeFirstAndDoNoHarm) {
    runs(sized_service("leaving", 1000, 5)).is_stopping = true;
    runs(sized_batch("tasks", 1000));
    EXPECT_THAT(names(1000), ElementsAre("leaving.0"));
    EXPECT_EQ(choice(1000).harm, Harm{});
}

TEST_F(Victims, AreNeverProtectedJobsOrDependencies) {
    auto global = sized_service("global", 100);
    global.global = true;
    auto kept = sized_service("kept", 100);
    kept.on_partition = OnPartition::Keep;
    auto migration = sized_service("migration", 100);
    migration.restart = RestartPolicy::Never;
    auto hook = sized_batch("shop/web/pre-1", 100, 1);
    hook.hooks = {.kind = job::HookKind::PreStart, .revision = 1};
    urgent.after = {{.job = "db"}};
    for (const auto& spec : {global, kept, migration, hook, urgent, sized_service("db", 100),
                             sized_batch("shop/web/run-1f0c9a37", 100, 1)}) {
        runs(spec);
    }
    EXPECT_THAT(names(1), IsEmpty());
}

TEST_F(Victims, DependOnTheScopeAndOnTheJobsConsent) {
    runs(sized_service("service", 1000, -1));
    runs(sized_batch("tasks", 1000));
    EXPECT_THAT(names(1000, Preemption::Tasks), ElementsAre("tasks.0"));
    EXPECT_THAT(names(1001, Preemption::Tasks), IsEmpty());
    EXPECT_THAT(names(1000, Preemption::None), IsEmpty());
    urgent.preempts = false;
    EXPECT_THAT(names(1000), IsEmpty());
}

}  // namespace
}  // namespace shoal::placement
