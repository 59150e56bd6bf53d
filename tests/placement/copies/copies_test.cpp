// What the simulator's scenarios do not check: refusals, merged options and the choice of standbys.
#include "node/base/level.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/moves/wanted_moves.h"
#include "placement/rules/standby_choice.h"
#include "tests/placement/world.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

job::Spec job_with_standby(const std::string& name, const std::vector<std::string>& volumes) {
    job::Spec spec = job(1, 1, name);
    spec.standby.copies = 1;
    for (const auto& volume : volumes) {
        spec.container.mounts.push_back({.source = volume, .target = "/" + volume});
    }
    return spec;
}

NodeFacts copy_node_facts(const std::string& zone = "z1") {
    NodeFacts facts = facts_of("node");
    facts.zone = zone;
    facts.level = kLevel;
    return facts;
}

struct CopyRequests : testing::Test {
    CopyRequests() {
        for (std::size_t i = 0; i < 4; ++i) {
            world.sees(i / 2, FactsSeen{world.id(i % 2), copy_node_facts()});
        }
        world.sees(0, SyncedWith{world.id(1)});
        world.sees(0, SetVolume{data, "/srv/data"});
        world.submits(job_with_standby("db", {"data"}));
        world.runs(seconds{10});
    }

    CopyStatus ask(std::size_t node, CopyRequest request) {
        request.request = 1;
        request.volumes = {data};
        world.told(node).clear();
        world.sees(node, request);
        world.runs(seconds{5});
        auto responses = all<CopyResponse>(world.told(node));
        std::erase_if(responses, [](const CopyResponse& one) { return one.request == 0; });
        EXPECT_EQ(responses.size(), 1U);
        return responses.at(0).status;
    }

    CopyRecord standby() { return *usable_copies(world[1].view(), data).at(0).record; }

    VolumeId data{"data", 0};
    World world{2};
};

TEST_F(CopyRequests, AreRefusedIfThereIsNothingToDo) {
    EXPECT_EQ(ask(1, {.action = CopyAction::Move}), CopyStatus::NotFound);
    EXPECT_EQ(ask(0, {.action = CopyAction::Move, .node = world.id(0)}), CopyStatus::Conflict);
    EXPECT_EQ(ask(0, {.action = CopyAction::CancelMove}), CopyStatus::Conflict);
    EXPECT_EQ(ask(0, {.action = CopyAction::Use}), CopyStatus::Conflict);
    EXPECT_EQ(ask(0, {.action = CopyAction::Remove, .copy = standby().id}), CopyStatus::NotFound);
    EXPECT_EQ(ask(0, {.action = CopyAction::Register}), CopyStatus::Conflict);
    world.sees(0, SelfExcluded{true});
    EXPECT_EQ(ask(0, {.action = CopyAction::Sync}), CopyStatus::Unavailable);
}

TEST_F(CopyRequests, AMoveNeedsAnOpenTargetWithRoomAndNoOlderNode) {
    const auto move_to = [&](const NodeFacts& facts) {
        world.sees(0, FactsSeen{world.id(1), facts});
        return ask(0, {.action = CopyAction::Move, .node = world.id(1)});
    };
    NodeFacts facts = copy_node_facts();
    facts.capacity.cpu_milli = 1;
    EXPECT_EQ(move_to(facts), CopyStatus::NoPlace);
    facts = copy_node_facts();
    facts.availability.mode = NodeMode::Cordoned;
    EXPECT_EQ(move_to(facts), CopyStatus::NoPlace);
    facts = copy_node_facts();
    facts.level = kSupportedLevel - 1;
    EXPECT_EQ(move_to(facts), CopyStatus::NoPlace);
    EXPECT_EQ(move_to(copy_node_facts()), CopyStatus::Accepted);
    EXPECT_EQ(world.running("db"), (std::vector<std::size_t>{0, 1}));
}

TEST_F(CopyRequests, AMoveWithItsProjectJoinsOneThatHasBegun) {
    world.told(0).clear();
    for (const bool joins : {false, false, true}) {
        world.sees(
            0, CopyRequest{
                   .request = 1, .action = CopyAction::Move, .volumes = {data}, .joins = joins});
    }
    world.runs(seconds{5});
    auto responses = all<CopyResponse>(world.told(0));
    std::erase_if(responses, [](const CopyResponse& one) { return one.request == 0; });
    ASSERT_EQ(responses.size(), 3U);
    EXPECT_EQ(responses[0].status, CopyStatus::Accepted);
    EXPECT_EQ(responses[1].status, CopyStatus::Conflict);
    EXPECT_EQ(responses[2], responses[0]);
}

TEST_F(CopyRequests, UseNeedsForceWhileTheHolderMayWrite) {
    const CopyRequest use{.action = CopyAction::Use, .copy = standby().id};
    EXPECT_EQ(ask(1, use), CopyStatus::Conflict);
    world.dies(0, Standing::AgentDown);
    EXPECT_EQ(ask(1, use), CopyStatus::Conflict);
    world.dies(0, Standing::Unreachable);
    EXPECT_EQ(ask(1, use), CopyStatus::Accepted);
    EXPECT_EQ(world[1].view().holder(data), world.id(1));
}

TEST_F(CopyRequests, AStandbyVerifiesItsCopyWhenItsAgentStarts) {
    const auto group = *copy_index(world[1].view()).group(standby().history)->record;
    world.told(1).clear();
    world.boots(1);
    world.sees(1, VolumeSeen{world.id(0), data, group.volumes.at(0).record});
    world.sees(1, CopyFactSeen{world.id(0), group_key(group.history), Blob{encode_group(group)}});
    world.runs(seconds{5});
    EXPECT_EQ(
        std::ranges::count(all<CopyTask>(world.told(1)), CopyTaskKind::Verify, &CopyTask::kind), 1);
}

TEST_F(CopyRequests, AContainerThatOutlivesItsAgentRestartsWithoutTheStandby) {
    auto spec = job_with_standby("db", {"data"});
    spec.standby.unwitnessed = true;
    spec.on_volume_loss = OnVolumeLoss::Standby;
    world.submits(spec);
    world.runs(seconds{10});
    world.dies(1, Standing::Unreachable);
    world.boots(0, false);
    world.runs(seconds{1});
    world.exits(0, auto{*world.containers(0).begin()}, 1);
    world.runs(minutes{1});
    EXPECT_TRUE(world[0].view().unconfirmed_volumes.empty());
    EXPECT_EQ(world.running("db").at(0), 1U);
}

TEST_F(CopyRequests, AReplicaKeepsRunningIfItsSuccessorCannotStart) {
    const auto version = world[0].volumes().find(data)->version;
    const auto before = world.containers(0);
    world.sees(0, VolumeExamined{.volume = data, .version = version});
    auto next = job_with_standby("db", {"data"});
    next.template_gen = 2;
    world.submits(next);
    world.runs(seconds{10});
    EXPECT_EQ(world.containers(0), before);
    world.sees(0, VolumeExamined{.volume = data, .version = version, .directory = {1, true}});
    world.runs(seconds{10});
    EXPECT_EQ(world.containers(0).begin()->epoch, 2U);
}

TEST_F(CopyRequests, AReplicaDoesNotWaitForARestartingNodeThatWasTakenOver) {
    world.dies(0, Standing::Unreachable);
    world.sees(1, PeerChanged{world.id(0), Standing::Unreachable, true});
    EXPECT_EQ(ask(1, {.action = CopyAction::Use, .copy = standby().id}), CopyStatus::Accepted);
    EXPECT_EQ(world.running("db").at(1), 1U);
}

TEST_F(CopyRequests, AreNotAdvisedWhileACopyIsBeingInstalled) {
    CopyRecord restored = standby();
    world.sees(1, VolumeSeen{world.id(0), data, std::nullopt});
    EXPECT_NE(copy_wait_reason(world[1].view(), data).find("shoal volume use"), std::string::npos);
    ++restored.id;
    restored.state = CopyState::Installing;
    world.sees(1, CopyFactSeen{world.id(0), copy_key(restored.id), Blob{encode_copy(restored)}});
    EXPECT_EQ(copy_wait_reason(world[1].view(), data),
              "volume data.0, which is being replaced by a copy");
}

TEST_F(CopyRequests, AreNotAdvisedForACopyThatTheAbsentHolderKeeps) {
    const auto id = standby().id;
    CopyRecord kept = standby();
    kept.state = CopyState::Kept;
    world.dies(0, Standing::Unreachable);
    world.sees(1, CopyFactSeen{world.id(1), copy_key(id), Blob{encode_copy(kept)}});
    EXPECT_NE(copy_wait_reason(world[1].view(), data).find("the older data"), std::string::npos);
    world.sees(1, CopyFactSeen{world.id(1), copy_key(id), std::nullopt});
    world.sees(1, CopyFactSeen{world.id(0), copy_key(id), Blob{encode_copy(kept)}});
    EXPECT_TRUE(copy_wait_reason(world[1].view(), data).ends_with("data.0 and is away"));
}

TEST_F(CopyRequests, AreAdvisedWithAnIdIfTheNodeHasSeveralCopies) {
    CopyRecord kept = standby();
    kept.state = CopyState::Kept;
    const auto option = "--copy " + show_copy_id(kept.id);
    world.sees(1, VolumeSeen{world.id(0), data, std::nullopt});
    world.sees(1, CopyFactSeen{world.id(1), copy_key(kept.id), std::nullopt});
    world.sees(1, CopyFactSeen{world.id(0), copy_key(kept.id), Blob{encode_copy(kept)}});
    EXPECT_EQ(copy_wait_reason(world[1].view(), data).find("--copy"), std::string::npos);
    ++kept.id;
    world.sees(1, CopyFactSeen{world.id(0), copy_key(kept.id), Blob{encode_copy(kept)}});
    const auto reason = copy_wait_reason(world[1].view(), data);
    EXPECT_NE(reason.find(option + "; to start empty"), std::string::npos) << reason;
    EXPECT_NE(reason.find(option + " --kept"), std::string::npos) << reason;
}

TEST_F(CopyRequests, OnlyAStandbyGetsARoundAndOnlyOneThatWasOffered) {
    const CopyRecord copy = standby();
    EXPECT_FALSE(plan_round(world[0].view(), kCarol, copy.history, copy.round));
    EXPECT_FALSE(plan_round(world[0].view(), world.id(1), copy.history, copy.round + 1));
    EXPECT_EQ(ask(0, {.action = CopyAction::Sync}), CopyStatus::Accepted);
    EXPECT_TRUE(plan_round(world[0].view(), world.id(1), copy.history, copy.round + 1));
}

TEST_F(CopyRequests, AStandbyAsksForAnExchangeWithAHolderThatHasReturned) {
    (void)standby();
    world.sees(1, PeerChanged{world.id(0), Standing::Unreachable});
    EXPECT_EQ(world[1].awaited_peer(kNever), std::nullopt);
    world.sees(1, PeerChanged{world.id(0), Standing::Alive});
    EXPECT_EQ(world[1].awaited_peer(kNever), world.id(0));
    world.sees(1, SyncedWith{world.id(0)});
    EXPECT_EQ(world[1].awaited_peer(kNever), std::nullopt);
}

struct JointMoves : CopyRequests {
    JointMoves() {
        world.stalls(files);
        world.sees(0, SetVolume{files, "/srv/files"});
        auto web = job_with_standby("web", {"files"});
        web.standby = {};
        world.submits(web);
        world.runs(seconds{10});
    }

    void move_both() {
        world.sees(0, CopyRequest{.action = CopyAction::Move, .volumes = {data, files}});
        world.runs(minutes{10});
    }

    void finish_first_copy(const std::string& error) {
        world.stalls({});
        world.sees(1, CopyTaskDone{copy_index(world[1].view()).copies_of(files).at(0)->id, error});
        world.runs(seconds{10});
    }

    bool has_moved(const std::string& name) { return world.running(name).at(1) == 1; }

    VolumeId files{"files", 0};
};

TEST_F(JointMoves, AGroupRunsAndKeepsItsStandbyFreshUntilTheOtherIsCopied) {
    const auto round = standby().round;
    move_both();
    EXPECT_EQ(world.running("db").at(0), 1U);
    EXPECT_GT(standby().round, round + 1);
    finish_first_copy("");
    EXPECT_TRUE(has_moved("db") && has_moved("web"));
}

TEST_F(JointMoves, AFailureDoesNotHoldUpTheOtherGroup) {
    move_both();
    finish_first_copy("the disk is full");
    EXPECT_TRUE(has_moved("db"));
    EXPECT_EQ(world.running("web").at(0), 1U);
}

TEST_F(JointMoves, ATargetGetsNoMoreThanItHasRoomFor) {
    NodeFacts facts = copy_node_facts();
    facts.capacity = reserved(*world[0].view().spec("db"));
    world.sees(0, FactsSeen{world.id(1), facts});
    move_both();
    EXPECT_TRUE(has_moved("db"));
    EXPECT_TRUE(copy_index(world[1].view()).copies_of(files).empty());
}

struct CopyGroups : testing::Test {
    CopyGroups() {
        view.copies = &index;
        view.facts = {
            {kSelf, copy_node_facts()}, {kAnn, copy_node_facts()}, {kBob, copy_node_facts("z2")}};
        view.see(kMorning, {kAnn, Standing::Alive});
        view.see(kMorning, {kBob, Standing::Alive});
    }

    void add(const job::Spec& spec) {
        view.see(JobChanged{spec.name, 1, spec});
        for (const Mount& mount : spec.container.mounts) {
            view.volumes[{mount.source, 0}][kSelf].used = true;
            view.volumes[{mount.source, 1}][kSelf].used = true;
        }
    }

    void finish_round(const NodeId& node) {
        const CopyRecord copy{
            .id = 7, .volumes = group.volumes, .history = group.history, .round = group.round};
        index.see({node, copy_key(copy.id), Blob{encode_copy(copy)}});
    }

    std::vector<NodeId> standbys_after(Duration time) {
        choose_standbys(view, kMorning + time, std::nullopt, group);
        return group.standbys;
    }

    CopyIndex index;
    View view{.self = kSelf};
    GroupRecord group{.history = 1, .volumes = {{.id = {"a", 0}}}, .options = {.copies = 1}};
};

TEST_F(CopyGroups, ReplicasTieVolumesTransitivelyButNotAcrossIndexes) {
    add(job_with_standby("one", {"a", "b"}));
    add(job_with_standby("two", {"b", "c"}));
    add(job_with_standby("three", {"d"}));
    EXPECT_EQ(show_volumes(group_around(view, kSelf, {"a", 0})), "a.0, b.0, c.0");
}

TEST_F(CopyGroups, ANewStandbyPrefersANodeWithRoom) {
    const auto db = job_with_standby("db", {"a"});
    add(db);
    view.facts[kBob].zone = view.facts[kAnn].zone;
    for (const auto& [full, empty] : {std::pair{kAnn, kBob}, std::pair{kBob, kAnn}}) {
        auto large = claim_of(job(1, 1, "web"), 0, 1);
        large.need = view.facts[full].capacity;
        view.see(ClaimSeen{empty, large.slot, 1, std::nullopt});
        view.see(ClaimSeen{full, large.slot, 1, large});
        group.standbys.clear();
        EXPECT_EQ(standbys_after({}), std::vector{empty});
    }
}

TEST_F(CopyGroups, AMemberAvoidsTheNodeOfAnotherMemberEvenIfItsStandbyIsThere) {
    const auto other = job_with_standby("kv/db2", {"b"});
    add(job_with_standby("kv/db1", {"a"}));
    add(other);
    ASSERT_EQ(standbys_after({}), std::vector{kBob});
    finish_round(kBob);
    EXPECT_EQ(MoveTargets{view}.choose(kSelf, group).value_or(kSelf), kBob);
    view.see(ClaimSeen{kBob, {other.name, 0}, 1, claim_of(other, 0, 1, ClaimState::Healthy)});
    EXPECT_EQ(MoveTargets{view}.choose(kSelf, group).value_or(kSelf), kAnn);
}

TEST_F(CopyGroups, TheMostProtectiveOptionsCount) {
    auto one = job_with_standby("one", {"a", "b", "c"});
    one.standby = {.copies = 1, .every_ms = 5'000, .unwitnessed = true, .exclude = {"b", "c"}};
    auto two = job_with_standby("two", {"b"});
    two.standby = {.copies = 2, .after_ms = 90'000};
    add(one);
    add(two);
    const job::StandbyOptions merged{
        .copies = 2, .every_ms = 5'000, .after_ms = 90'000, .exclude = {"c"}};
    EXPECT_EQ(standby_options(view, group_around(view, kSelf, {"a", 0})), merged);
}

TEST_F(CopyGroups, AStandbyIsInAnotherZoneAndIsReleasedOnlyWhenItsSuccessorIsReady) {
    EXPECT_EQ(standbys_after({}), std::vector{kBob});
    finish_round(kBob);
    view.see(kMorning, {kBob, Standing::Dead});
    EXPECT_EQ(standbys_after(minutes{59}), std::vector{kBob});
    EXPECT_EQ(standbys_after(minutes{60}), (std::vector{kBob, kAnn}));
    finish_round(kAnn);
    EXPECT_EQ(standbys_after(minutes{61}), std::vector{kAnn});
}

TEST_F(CopyGroups, ARevokedStandbyGetsItsSuccessorAtOnce) {
    EXPECT_EQ(standbys_after({}), std::vector{kBob});
    finish_round(kBob);
    view.see(kMorning, {.peer = kBob, .standing = Standing::Dead, .revoked = true});
    EXPECT_EQ(standbys_after({}), (std::vector{kBob, kAnn}));
}

TEST_F(CopyGroups, OverlappingHostDirectoriesDoNotMove) {
    add(job_with_standby("one", {"a"}));
    add(job_with_standby("two", {"b"}));
    view.volumes[{"a", 0}][kSelf].path = "/srv/data";
    view.volumes[{"b", 0}][kSelf].path = "/srv/database";
    EXPECT_EQ(obstacle_for_group(view, kAnn, {{"a", 0}}), "");
    view.volumes[{"b", 0}][kSelf].path = "/";
    EXPECT_EQ(obstacle_for_group(view, kAnn, {{"a", 0}}), "");
    view.volumes[{"b", 0}][kSelf].path = "/srv/data/sub";
    EXPECT_TRUE(obstacle_for_group(view, kAnn, {{"a", 0}}).ends_with("overlap: a.0, b.0"));
    EXPECT_TRUE(obstacle_for_group(view, kAnn, {{"b", 0}}).ends_with("overlap: b.0, a.0"));
}

TEST_F(CopyGroups, AStandbyStaysWhileItsNodeStillHasTheLevelOfAnOldRelease) {
    add(job_with_standby("one", {"a"}));
    EXPECT_EQ(standbys_after({}), std::vector{kBob});
    view.older[kBob] = kSupportedLevel - 1;
    EXPECT_EQ(standbys_after({}), std::vector{kBob});
}

TEST_F(CopyGroups, AShortageOfStandbysIsExplained) {
    add(job_with_standby("one", {"a"}));
    view.facts[kAnn].runtime = false;
    view.older[kBob] = kSupportedLevel - 1;
    EXPECT_TRUE(standbys_after({}).empty());
    EXPECT_EQ(group.shortage,
              "node needs an upgrade of shoal to run this job; node runs no containers");
}

TEST_F(CopyRequests, AStandbyKeepsTheExpiryOfAHolderWhoseRecordsAreGone) {
    auto spec = job_with_standby("preview", {"scratch"});
    job::set_ttl(spec, 3'600'000, WallTime{1000});
    world.submits(spec);
    world.runs(minutes{1});
    data = {"scratch", 0};
    const std::size_t lost = world[0].view().holder(data) == world.id(0) ? 0 : 1;
    const auto copy = standby().id;
    world.dies(lost, Standing::Unreachable);
    world.sees(1 - lost, VolumeSeen{world.id(lost), data, std::nullopt});
    ASSERT_EQ(ask(1 - lost, {.action = CopyAction::Use, .copy = copy}), CopyStatus::Accepted);
    EXPECT_EQ(world[1 - lost].view().volumes.at(data).at(world.id(1 - lost)).expires, spec.expires);
}

}  // namespace
}  // namespace shoal::placement
