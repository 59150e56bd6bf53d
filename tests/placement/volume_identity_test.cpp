// What an examination of a directory means, and which of two volumes of one name is current.
#include "placement/rules/volume_identity.h"

#include "placement/rules/implied.h"
#include "placement/rules/takeover.h"
#include "tests/placement/with_volumes.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct VolumeIdentity : testing::Test {
    static constexpr WallTime kCreated{1'800'000'000'000};

    VolumeCondition examine(const DirectoryState& found, bool is_settled = true) {
        view.see(VolumeSeen{kSelf, kData, record});
        record = after_examination(view, record, {.volume = kData, .directory = found},
                                   {WallTime{kCreated.ms + 60'000}, is_settled});
        return record.condition;
    }

    job::Spec mount(const std::string& name, OnVolumeLoss policy) {
        auto spec = with_volume(job(1, 1, name));
        spec.on_volume_loss = policy;
        view.see(JobChanged{name, 1, spec});
        return spec;
    }

    View view{.self = kSelf};
    VolumeRecord record{.used = true, .since = kCreated, .directory = {7, true}};
};

TEST_F(VolumeIdentity, AMissingOrEmptyDirectoryIsLostUntilTheOriginalReturns) {
    EXPECT_EQ(examine({}), VolumeCondition::Lost);
    EXPECT_EQ(examine({8, false}), VolumeCondition::Lost);
    EXPECT_EQ(examine({7, true}), VolumeCondition::Sound);
    EXPECT_EQ(record.since, kCreated);
}

TEST_F(VolumeIdentity, ADirectoryWhoseDiskIsUnmountedIsLostWhateverLiesThere) {
    EXPECT_EQ(examine({7, true, false, "/mnt"}), VolumeCondition::Sound);
    EXPECT_EQ(examine({8, true}), VolumeCondition::Lost);
    EXPECT_EQ(examine({8, true, false, "/mnt"}, false), VolumeCondition::Changed);
    EXPECT_EQ(examine({7, true, false, "/srv"}), VolumeCondition::Sound);
    EXPECT_EQ(record.directory.mount_point, "/srv");
    EXPECT_EQ(record.since, kCreated);
}

TEST_F(VolumeIdentity, AnAcceptedDirectoryHasNoAncestors) {
    record.ancestors = {{.since = WallTime{1}}};
    EXPECT_EQ(examine({8, true}), VolumeCondition::Sound);
    EXPECT_TRUE(record.ancestors.empty());
}

TEST_F(VolumeIdentity, ACopiedDirectoryIsAcceptedOnlyOnceAllCopiesAreKnown) {
    EXPECT_EQ(examine({8, true}, false), VolumeCondition::Changed);
    EXPECT_EQ(examine({8, true}), VolumeCondition::Sound);
    EXPECT_NE(record.since, kCreated);
}

TEST_F(VolumeIdentity, AnUpgradeAdoptsTheDirectoryAndKeepsTheVersion) {
    record = {.version = 1, .used = true};
    const auto stored = record;
    EXPECT_EQ(examine({7, false}), VolumeCondition::Sound);
    EXPECT_EQ(record.version, 1U);
    EXPECT_NE(record.since, WallTime{});
    EXPECT_FALSE(has_other_data(record, stored));
}

TEST_F(VolumeIdentity, AVolumeIsRecreatedOnlyIfAllItsJobsSaySo) {
    const auto web = mount("web", OnVolumeLoss::Recreate);
    mount("db", OnVolumeLoss::Wait);
    view.see(kMorning, PeerChanged{kAnn, Standing::Dead});
    EXPECT_FALSE(may_leave_behind(view, web, kAnn, kData, false));
    EXPECT_EQ(examine({}), VolumeCondition::Lost);
    mount("db", OnVolumeLoss::Recreate);
    EXPECT_TRUE(may_leave_behind(view, web, kAnn, kData, false));
    EXPECT_EQ(examine({}), VolumeCondition::Reset);
    EXPECT_EQ(examine({8, false}), VolumeCondition::Sound);
}

TEST_F(VolumeIdentity, TheConsentToAnEmptyDirectoryEndsWithTheNextStart) {
    LoneExecutor lone;
    const auto finds_nothing = [&](bool accepted) {
        const auto& volumes = lone.machine().volumes();
        Effects out;
        lone.machine().volume_examined(
            {.volume = kData, .version = volumes.find(kData)->version, .accepted = accepted}, out);
        return volumes.find(kData)->condition;
    };
    (void)lone.starts();
    const auto spec = with_volume(job());
    (void)lone.is_given(kData, "");
    (void)lone.learns(spec);
    ASSERT_EQ(finds_nothing(true), VolumeCondition::Reset);
    const auto id = lone.runs(spec);
    EXPECT_EQ(finds_nothing(false), VolumeCondition::Lost);

    ASSERT_EQ(finds_nothing(true), VolumeCondition::Reset);
    (void)lone.reports(id, ContainerState::Running);
    EXPECT_EQ(finds_nothing(false), VolumeCondition::Reset) << "a repeated report is no start";
}

TEST_F(VolumeIdentity, TheConsentToAnEmptyDirectoryEndsWithTheAgent) {
    record.directory = {};
    record.condition = VolumeCondition::Reset;
    record = inherit_record(record, kSelf);
    EXPECT_EQ(examine({}), VolumeCondition::Lost);
}

TEST_F(VolumeIdentity, AHolderThatWasNeverMetIsNotGivenUp) {
    for (const auto policy : {OnVolumeLoss::Wait, OnVolumeLoss::Recreate}) {
        EXPECT_FALSE(may_leave_behind(view, mount("web", policy), kAnn, kData, true));
    }
}

TEST_F(VolumeIdentity, AHostDirectoryInMemoryMayBeEmptyAfterAReboot) {
    record.path = "/run/sockets";
    record.directory.is_in_memory = true;
    EXPECT_EQ(examine({8, false, true}), VolumeCondition::Sound);
}

TEST_F(VolumeIdentity, WithoutAMajorityTheOlderVolumeWinsUntilOneIsConfirmed) {
    view.see(kMorning, PeerChanged{kAnn, Standing::Unreachable});
    record.version = new_volume_version(view, kData, kCreated);
    EXPECT_GT(record.version, new_volume_version(view, kData, WallTime{kCreated.ms + 1000}));
    examine({7, true});
    EXPECT_LT(record.version, version_at(WallTime{kCreated.ms / 2}));
    view.see(kMorning, PeerChanged{kAnn, Standing::Alive});
    examine({7, true});
    EXPECT_EQ(record.version, version_at(kCreated));
}

TEST_F(VolumeIdentity, TheOlderOfTwoVolumesFromTheSameSecondWinsOnEitherNode) {
    view.see(kMorning, PeerChanged{kAnn, Standing::Alive});
    record.version = new_volume_version(view, kData, kCreated);
    auto later = record;
    later.version = new_volume_version(view, kData, WallTime{kCreated.ms + 50});
    EXPECT_TRUE(holds_before(kSelf, record, kAnn, later));
    EXPECT_TRUE(holds_before(kAnn, record, kSelf, later));
}

TEST_F(VolumeIdentity, TheSuccessorOfAForgottenVolumeIsNotProvisional) {
    LoneExecutor lone;
    (void)lone.starts();
    (void)lone.meets(kAnn);
    lone.machine().set_wall(kCreated);
    (void)lone.runs(with_volume(job(2)), 0, 2);
    (void)lone.runs(with_volume(job(2)), 1, 1);
    EXPECT_EQ(lone.machine().volumes().all().at(kData).version, version_at(kCreated));
    EXPECT_LT(lone.machine().volumes().all().at({"data", 1}).version, version_at(kCreated));
}

// A replica runs here, and Ann has a later copy of its volume, but no replica.
struct StaleCopy : testing::Test {
    StaleCopy() {
        (void)lone.starts();
        lone.machine().set_wall(VolumeIdentity::kCreated);
        (void)lone.learns(with_volume(job(1)));
        id = lone.runs(with_volume(job(1)));
        own = lone.machine().volumes().all().at(kData);
        later = {.version = own.version + 1, .used = true};
    }

    bool stops_when_ann_is(Standing standing) {
        Effects ignored;
        lone.machine().record_volume(kData, own, ignored);
        (void)lone.sees_volume(kAnn, kData, later);
        lone.machine().volume_examined(
            {.volume = kData, .version = own.version, .directory = {7, true}}, ignored);
        (void)lone.meets(kAnn, standing);
        return stops(lone.waits(std::chrono::seconds{10}), id, StopReason::VolumeMoved);
    }

    LoneExecutor lone;
    ContainerId id;
    VolumeRecord own;
    VolumeRecord later;
};

TEST_F(StaleCopy, StopsItsReplicaOnceTheHolderIsPresent) {
    EXPECT_FALSE(stops_when_ann_is(Standing::Unreachable));
    EXPECT_TRUE(stops_when_ann_is(Standing::Alive));
}

TEST_F(StaleCopy, DoesNotYieldToAnUnusedVolume) {
    later.used = false;
    EXPECT_FALSE(stops_when_ann_is(Standing::Alive));
}

TEST_F(StaleCopy, KeepsItsReplicaThroughAnUpgrade) {
    own.owner = {};
    EXPECT_FALSE(stops_when_ann_is(Standing::Alive));
}

TEST_F(StaleCopy, KeepsItsReplicaIfTheVersionsProveNothing) {
    own.version = kVersionFound;
    EXPECT_FALSE(stops_when_ann_is(Standing::Alive));
    own.version = 1;
    later.version = 2;
    EXPECT_FALSE(stops_when_ann_is(Standing::Alive));
}

TEST_F(Pinning, WaitsForAHolderThatHasLeftAlthoughAStaleCopyExists) {
    (void)lone.sees_volume(kAnn, kData,
                           VolumeRecord{.version = 9, .used = true, .directory = {7, true}});
    (void)lone.sees_volume(kBob, kData, VolumeRecord{.version = 8, .used = true});
    (void)lone.stands(kAnn, Standing::Left);
    EXPECT_TRUE(asked_of(lone.learns(web())).empty());
    EXPECT_NE(lone.machine().sentence(name).find("shoal node forget ann"), std::string::npos);
}

TEST_F(VolumeIdentity, AMachineThatJoinsAgainRegainsItsRank) {
    record.owner = kAnn;
    record.version = 9;
    view.see(VolumeSeen{kAnn, kData, record});
    record = inherit_record(record, kSelf);
    examine({7, true});
    EXPECT_EQ(record.version, kVersionFound);
    view.see(kMorning, PeerChanged{kAnn, Standing::Left});
    examine({7, true});
    EXPECT_EQ(record.version, 9U);
}

TEST_F(VolumeIdentity, ACloneStaysBehindItsOriginalUntilThatHasLeft) {
    record.owner = kAnn;
    const auto inherited = inherit_record(record, kSelf);
    EXPECT_EQ(inherited.version, kVersionFound);
    EXPECT_EQ(inherited.since, kCreated);
    EXPECT_FALSE(may_outrank(view, kData, inherited, false));
    view.see(VolumeSeen{kAnn, kData, record});
    EXPECT_FALSE(may_outrank(view, kData, inherited, true));
    view.see(kMorning, PeerChanged{kAnn, Standing::Left});
    EXPECT_TRUE(may_outrank(view, kData, inherited, true));
}

TEST_F(VolumeIdentity, ACloneThatHasLeftDoesNotHoldBackTheStandbyOfAForgottenNode) {
    record.version = 9;
    const CopyRecord copy{
        .id = 1, .volumes = {{kData, record}}, .history = 2, .holder = kAnn, .round = 3};
    const auto takes_over = [&] {
        return judge_takeover(view, kSelf, copy, StandbyObservations{kMorning}).is_expected();
    };
    view.see(VolumeSeen{kBob, kData, VolumeRecord{.version = kVersionFound, .used = true}});
    view.see(kMorning, PeerChanged{kBob, Standing::Alive});
    EXPECT_FALSE(takes_over());
    view.see(kMorning, PeerChanged{kBob, Standing::Left});
    EXPECT_TRUE(takes_over());
}

}  // namespace
}  // namespace shoal::placement
