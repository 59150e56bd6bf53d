// Services with one image avoid each other and take turns; other services fill the nodes evenly.
#include "placement/model/image_group.h"

#include "node/base/level.h"
#include "placement/coordinator/turns.h"
#include "placement/failover/shared_nodes.h"
#include "placement/model/prices.h"
#include "placement/rules/moves/member_moves.h"
#include "placement/rules/rebalance.h"
#include "placement/rules/waiting.h"
#include "tests/placement/world.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

job::Spec group_member(const std::string& name, std::uint64_t gen = 1, bool has_volume = true) {
    auto spec = job(1, gen, "kv/" + name);
    spec.container.image = "etcd:" + std::to_string(gen);
    spec.container.need = {100, kGiB / 16};
    if (has_volume) spec.container.mounts.push_back({.source = "kv_" + name, .target = "/data"});
    return spec;
}

std::string key_with_image(const std::string& name, const std::string& image) {
    auto spec = job(1, 1, name);
    spec.container.image = image;
    return image_group_key(spec);
}

std::ptrdiff_t node_running(const World& world, const std::string& name) {
    const auto counts = world.running(name);
    return std::ranges::find(counts, 1U) - counts.begin();
}

TEST(ImageGroups, FollowTheProjectAndTheRepository) {
    const auto key = key_with_image("a/x", "host:5000/etcd:3");
    EXPECT_EQ(key, key_with_image("a/y", "host:5000/etcd@sha256:12"));
    EXPECT_NE(key, key_with_image("a/y", "host:5000/redis"));
    EXPECT_NE(key, key_with_image("b/x", "host:5000/etcd:3"));
    EXPECT_EQ(key_with_image("x", "etcd"), "");
}

TEST(ImageGroups, TheEmptierNodeIsCheaperUntilAllAreHalfReserved) {
    EXPECT_LT(balancing_price(100), balancing_price(400));
    EXPECT_LT(balancing_price(499), balancing_price(990));
    EXPECT_LT(balancing_price(900), balancing_price(600));
}

TEST(ImageGroups, DifferentServicesThatArriveTogetherFillTheNodesEvenly) {
    World world{3};
    std::vector<job::Spec> specs;
    for (const auto* name : {"a", "b", "c", "d", "e", "f", "g", "h", "i"}) {
        specs.push_back(group_member(name, 1, false));
        specs.back().container.image = name;
    }
    world.submits_together(specs);
    for (std::size_t node = 0; node < 3; ++node) {
        EXPECT_EQ(world.containers(node).size(), 3U);
    }
}

TEST(ImageGroups, MembersOfOneRoleAreApartInAnyOrderAndBesideAnyLoad) {
    std::vector<std::string> names{"master", "replica", "s1", "s2", "s3"};
    do {
        World world{3};
        auto large = job(1, 1, "large");
        large.container.need = {1500, kGiB};
        world.submits(large);
        for (const auto& name : names) {
            world.submits(group_member(name, 1, false));
        }
        const std::set sentinels{node_running(world, "kv/s1"), node_running(world, "kv/s2"),
                                 node_running(world, "kv/s3")};
        ASSERT_THAT(sentinels, testing::ElementsAre(0, 1, 2));
        ASSERT_NE(node_running(world, "kv/master"), node_running(world, "kv/replica"));
        ASSERT_THAT(shared_nodes(world[0].view()), testing::IsEmpty());
    } while (std::ranges::next_permutation(names).found);
}

TEST(ImageGroups, ANewVolumeWaitsAWhileForASuspectNodeWithoutAMember) {
    for (const bool recovers : {true, false}) {
        World world{2};
        world.submits(group_member("probe", 1, false));
        const std::size_t first = world[0].verdicts("kv/probe").empty() ? 1 : 0;
        const std::size_t other = 1 - first;
        world.deletes("kv/probe");
        world.runs(std::chrono::seconds{5});
        world.sees(first, PeerChanged{world.id(other), Standing::Suspect});
        world.submits_together({group_member("db1"), group_member("db2")});
        world.runs(std::chrono::seconds{3});
        if (recovers) world.sees(first, PeerChanged{world.id(other), Standing::Alive});
        world.runs(std::chrono::seconds{20});
        EXPECT_EQ(world.containers(first).size(), recovers ? 1U : 2U);
        EXPECT_EQ(world.containers(other).size(), recovers ? 1U : 0U);
    }
}

TEST(ImageGroups, ImportedServicesStartOnTheNodeOfTheirRelease) {
    World world{8};
    for (const auto* name : {"web", "worker", "proxy"}) {
        auto spec = group_member(name, 1, false);
        spec.release = {.number = 1, .node = world.id(5), .starts_here = true};
        world.submits(spec);
    }
    EXPECT_EQ(world.containers(5).size(), 3U);
}

TEST(ImageGroups, AnUpdatedReplicaStaysOnItsNode) {
    World world{8};
    world.submits(group_member("web", 1, false));
    const auto before = world.running("kv/web");
    for (std::uint64_t gen = 2; gen < 8; ++gen) {
        world.submits(group_member("web", gen, false));
        world.runs(std::chrono::seconds{30});
        EXPECT_EQ(world.running("kv/web"), before);
    }
}

TEST(ImageGroups, NumberedMembersAreUpdatedFromTheHighestButABrokenOneFirst) {
    std::vector<Due> due;
    for (std::uint32_t index = 0; index < 3; ++index) {
        due.push_back({index, {kAnn, claim_of(job(3), index, 1, ClaimState::Healthy)}, true});
    }
    const auto first = [&](bool descends) {
        const auto need = [](const Due& one) { return Need{.index = one.index}; };
        return next_changes({.slots = 3, .descends = descends}, due, need).at(0).index;
    };
    EXPECT_EQ(first(false), 0U);
    EXPECT_EQ(first(true), 2U);
    due[1].old.claim.state = ClaimState::Backoff;
    EXPECT_EQ(first(true), 1U);
}

TEST(ImageGroups, NumberedMembersAreRolledBackAtThePaceOfTheirUpdate) {
    auto spec = job(3);
    spec.ordered_start = true;
    spec.update.parallelism = 1;
    EXPECT_EQ(rollback_pace(spec).batch, 1U);
}

struct GroupView : testing::Test {
    GroupView() {
        view.facts[kSelf] = facts_of("self");
        view.facts[kSelf].level = kLevel;
        for (const NodeId& node : {kAnn, kBob}) {
            view.see(kMorning, PeerChanged{node, Standing::Alive});
            view.facts[node] = facts_of(node == kAnn ? "ann" : "bob");
        }
    }

    void write(const job::Spec& spec) { view.see(JobChanged{spec.name, spec.template_gen, spec}); }

    void run(const job::Spec& spec, const NodeId& node, ClaimState state = ClaimState::Healthy) {
        write(spec);
        auto claim = claim_of(spec, 0, 1, state);
        claim.need = spec.container.need;
        view.see(ClaimSeen{node, claim.slot, 1, claim});
    }

    View view{.self = kSelf};
};

TEST_F(GroupView, ItsMembersHaveOneCoordinator) {
    write(group_member("db1"));
    write(group_member("db2"));
    EXPECT_EQ(view.order_key("kv/db1"), view.order_key("kv/db2"));
}

TEST_F(GroupView, ABrokenMemberWithoutANumberHoldsUpOnlyAChangeThatIncludesIt) {
    run(group_member("app"), kAnn);
    run(group_member("auth"), kBob, ClaimState::Backoff);
    auto changed = group_member("app", 2);
    write(changed);
    EXPECT_EQ(awaited_partner(view, changed), "");
    write(group_member("auth", 2));
    EXPECT_EQ(awaited_partner(view, changed), "kv/auth to be updated and healthy");
    changed.update.parallelism = 0;
    EXPECT_EQ(awaited_partner(view, changed), "");
    EXPECT_EQ(awaited_partner(view, group_member("app", 2, false)), "");
}

TEST_F(GroupView, AnUpdatedMemberThatIsNeverRestartedHoldsUpTheOthersWhenItFails) {
    auto first = group_member("app", 2);
    first.restart = RestartPolicy::Never;
    write(first);
    auto claim = claim_of(first, 0, 2, ClaimState::Failed);
    claim.replaces = Replaces{kAnn, 1, ReplaceKind::Moved};
    view.see(ClaimSeen{kAnn, claim.slot, 2, claim});
    write(group_member("auth", 2));
    EXPECT_EQ(awaited_partner(view, group_member("auth", 2)), "kv/app to be updated and healthy");
}

TEST_F(GroupView, ANumberedMemberThatIsDownHoldsUpEveryChange) {
    run(group_member("db2"), kBob, ClaimState::Backoff);
    write(group_member("db1", 2));
    EXPECT_EQ(awaited_partner(view, group_member("db1", 2)), "kv/db2 to be updated and healthy");
}

TEST_F(GroupView, AMemberThatIsDownIsUpdatedBeforeTheMemberItDependsOn) {
    auto dependent = group_member("db2", 2);
    dependent.after.push_back({.job = "kv/db1"});
    for (const auto state : {ClaimState::Healthy, ClaimState::Unhealthy, ClaimState::Backoff}) {
        run(group_member("db1"), kAnn);
        run(group_member("db2"), kBob, state);
        write(group_member("db1", 2));
        write(dependent);
        const bool is_down = state != ClaimState::Healthy;
        EXPECT_EQ(waits_for(view, dependent).has_value(), !is_down);
        EXPECT_EQ(awaited_partner(view, group_member("db1", 2)),
                  is_down ? "kv/db2 to be updated and healthy" : "");
    }
}

TEST_F(GroupView, AReleaseDoesNotGoOnAfterOneMemberWasRolledBack) {
    auto waiting = group_member("db2", 2);
    waiting.release = {.number = 2, .template_gen = 2};
    write(waiting);
    auto restored = group_member("db1");
    restored.release = {.number = 3, .restores = 1};
    run(restored, kAnn);
    EXPECT_THAT(awaited_partner(view, waiting), testing::HasSubstr("was rolled back"));
    waiting.release.number = 4;
    EXPECT_EQ(awaited_partner(view, waiting), "");
}

TEST_F(GroupView, ANumberedMemberThatExitsAfterItsUpdateHoldsUpTheOthers) {
    write(group_member("db1", 2));
    write(group_member("db2", 2));
    auto claim = claim_of(group_member("db1", 2), 0, 2, ClaimState::Complete);
    claim.replaces = Replaces{kAnn, 1, ReplaceKind::Moved};
    view.see(ClaimSeen{kAnn, claim.slot, 2, claim});
    EXPECT_NE(awaited_partner(view, group_member("db2", 2)), "");
}

TEST_F(GroupView, PodsOfAStatefulSetOnOneNodeAreReported) {
    auto spec = group_member("db");
    spec.replicas = 2;
    spec.ordered_start = true;
    run(spec, kAnn);
    view.see(ClaimSeen{kAnn, {spec.name, 1}, 1, claim_of(spec, 1, 1, ClaimState::Healthy)});
    EXPECT_THAT(shared_nodes(view).at(0).jobs, testing::ElementsAre("kv/db.0", "kv/db.1"));
}

TEST_F(GroupView, ADrainWaitsForTheMemberThatHasMovedUnlessItCrashes) {
    run(group_member("db2"), kSelf);
    view.see(VolumeSeen{kAnn, {"kv_db1", 0}, VolumeRecord{.used = true}});
    for (const auto state : {ClaimState::Starting, ClaimState::Healthy, ClaimState::Backoff}) {
        run(group_member("db1"), kAnn, state);
        EXPECT_EQ(starting_member(view, view.self, {{"kv_db2", 0}}).has_value(),
                  state == ClaimState::Starting);
    }
}

TEST_F(GroupView, ARebalanceSeparatesMembersEvenOntoFullerNodes) {
    for (const NodeId& node : {kSelf, kBob}) {
        auto large = job(1, 1, view.name_of(node));
        large.container.need = {3000, kGiB};
        run(large, node);
    }
    run(group_member("a", 1, false), kAnn);
    run(group_member("b", 1, false), kAnn);
    EXPECT_EQ(shared_nodes(view).at(0).fix, "shoal rebalance kv");
    const auto plan = plan_rebalance(view, {"kv/a", "kv/b"});
    ASSERT_EQ(plan.moves.size(), 1U);
    EXPECT_EQ(plan.moves[0].from, kAnn);
}

TEST_F(GroupView, AServiceWithAReplicaOnAnotherNodeIsNotReported) {
    const auto spread = group_member("a", 1, false);
    run(spread, kAnn);
    run(group_member("b", 1, false), kAnn);
    ASSERT_EQ(shared_nodes(view).size(), 1U);
    view.see(ClaimSeen{kSelf, {spread.name, 1}, 1, claim_of(spread, 1, 1, ClaimState::Healthy)});
    EXPECT_THAT(shared_nodes(view), testing::IsEmpty());
}

TEST_F(GroupView, MembersWithVolumesOnOneNodeAreReportedWithTheMove) {
    run(group_member("db1"), kAnn);
    run(group_member("db2"), kAnn);
    run(group_member("db3"), kSelf);
    EXPECT_THAT(shared_nodes(view).at(0).jobs, testing::ElementsAre("kv/db1", "kv/db2"));
    EXPECT_EQ(shared_nodes(view).at(0).fix, "shoal volume mv kv_db1.0 bob");
    view.see(kMorning, PeerChanged{kBob, Standing::Left});
    EXPECT_THAT(shared_nodes(view).at(0).fix, testing::StartsWith("add a node"));
}

}  // namespace
}  // namespace shoal::placement
