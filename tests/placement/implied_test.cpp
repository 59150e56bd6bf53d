// What a job gets without saying so: volumes for the folders its image wants kept.
#include "placement/rules/implied.h"

#include "tests/placement/with_volumes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::MatchesRegex;

constexpr SubmissionId kFirst{1, 2};
constexpr SubmissionId kSecond{3, 4};

job::Spec written(job::Spec spec, const job::Spec* before = nullptr,
                  const SubmissionId& by = kFirst,
                  std::vector<std::string> folders = {"/var/lib/data"}) {
    imply(spec, {before, std::move(folders), by});
    return spec;
}

// ---- what is written

TEST(Implied, VolumesAreNamedAfterTheirJobAndTheirFolder) {
    const auto spec = written(job(1, 1, "shop/db"));
    ASSERT_EQ(spec.container.mounts.size(), 1U);
    const Mount& mount = spec.container.mounts[0];
    EXPECT_THAT(mount.source, MatchesRegex("shop_db-data-[0-9a-f]+"));
    EXPECT_EQ(mount.target, "/var/lib/data");
    EXPECT_TRUE(mount.implied);
    EXPECT_TRUE(job::validate(spec));
    const auto odd = written(job(1, 1, std::string(128, '-')), nullptr, kFirst, {"/a b.c/ü/"});
    EXPECT_TRUE(job::validate(odd)) << odd.container.mounts[0].source;
}

TEST(Implied, VolumesAreTheSameWhereverTheWriteArrives) {
    EXPECT_EQ(written(job()), written(job()));
    EXPECT_NE(written(job()), written(job(), nullptr, kSecond))
        << "a job that is made anew begins with new ones";
}

TEST(Implied, VolumesStayWhenTheJobChanges) {
    const auto before = written(job());
    auto next = job();
    next.container.environment["NEW"] = "yes";
    const auto after = written(next, &before, kSecond, {"/more", "/var/lib/data"});
    ASSERT_EQ(after.container.mounts.size(), 2U);
    EXPECT_EQ(after.container.mounts[1], before.container.mounts[0]);
    next.container.mounts = {{.source = "own", .target = "/var/lib/data"}};
    EXPECT_EQ(written(next, &before, kSecond, {}).container.mounts, next.container.mounts);
}

// Its containers would be replaced for it, and lose what the new volumes are to keep.
TEST(Implied, NothingIsThatWasNotWhenAJobIsWrittenAgainUnchanged) {
    const job::Spec old = job();
    auto again = old;
    again.replicas = 7;
    const auto spec = written(again, &old);
    EXPECT_EQ(spec.container, old.container);
    EXPECT_EQ(spec.replicas, 7U);
    EXPECT_EQ(spec.container.process.new_privileges, NewPrivileges::AsBefore);
    const auto present = written(job());
    EXPECT_EQ(written(job(), &present, kSecond).container, present.container);
}

TEST(Implied, PrivilegesAreThoseEverybodyExpectsUnlessTheJobSays) {
    EXPECT_EQ(written(job()).container.process.new_privileges, NewPrivileges::Usual);
    auto strict = job();
    strict.container.process.new_privileges = NewPrivileges::Never;
    const job::Spec old = job();
    EXPECT_EQ(written(strict, &old).container.process.new_privileges, NewPrivileges::Never);
}

// ---- who holds them

job::Spec implied(job::Spec spec) {
    spec = with_volume(std::move(spec));
    spec.container.mounts[0].implied = true;
    return spec;
}

VolumeRecord record_of(const std::string& job) {
    return {.used = true, .job = job};
}

TEST(ImpliedHolders, SayWhichJobAVolumeGoesWith) {
    LoneExecutor lone;
    (void)lone.starts();
    (void)lone.runs(implied(job()));
    ASSERT_NE(lone.machine().volumes().find(kData), nullptr);
    EXPECT_EQ(lone.machine().volumes().find(kData)->job, "web");
}

TEST(ImpliedHolders, KeepItOverEndsAndUpdatesAndLetItGoWithTheJob) {
    LoneExecutor lone;
    (void)lone.starts();
    const auto spec = implied(job());
    (void)lone.learns(spec);
    const auto id = lone.runs(spec);
    auto over = lone.learns_of_deletion("web");
    EXPECT_TRUE(all<DeleteVolume>(over).empty()) << "it is in use";
    over = lone.reports(id, ContainerState::Gone);
    ASSERT_EQ(all<DeleteVolume>(over).size(), 1U);
    EXPECT_EQ(all<DeleteVolume>(over)[0].volume, kData);
    EXPECT_TRUE(all<DeleteVolume>(over)[0].recoverable);
    EXPECT_EQ(lone.machine().volumes().find(kData), nullptr);
}

TEST(ImpliedHolders, LetItGoAlsoWhereNothingRunsAnyMore) {
    LoneExecutor lone;
    (void)lone.starts();
    auto spec = implied(job());
    spec.restart = RestartPolicy::Never;
    (void)lone.learns(spec);
    const auto id = lone.runs(spec);
    EXPECT_TRUE(all<DeleteVolume>(lone.reports(id, ContainerState::Exited, 1)).empty());
    EXPECT_NE(lone.machine().volumes().find(kData), nullptr) << "the job is still there";
    EXPECT_EQ(all<DeleteVolume>(lone.learns_of_deletion("web")).size(), 1U);
}

// "down" and "up" at once: the job is there again before its old container has ended.
TEST(ImpliedHolders, LetItGoThoughTheJobHasBeenMadeAnew) {
    LoneExecutor lone;
    (void)lone.starts();
    const auto spec = implied(job());
    (void)lone.learns(spec);
    const auto id = lone.runs(spec);
    (void)lone.learns_of_deletion("web");
    auto anew = implied(job(1, 10));
    anew.container.mounts[0].source = "another";
    (void)lone.learns(anew, 10);
    EXPECT_EQ(all<DeleteVolume>(lone.reports(id, ContainerState::Gone)).size(), 1U);
}

TEST(ImpliedHolders, KeepItWhenAnotherJobThatMountsItIsDeleted) {
    LoneExecutor lone;
    (void)lone.starts();
    const auto owner = implied(job());
    (void)lone.learns(owner);
    (void)lone.runs(owner);
    auto stopped = owner;
    stopped.replicas = 0;
    (void)lone.learns(stopped, 2);
    (void)lone.reports({{"web", 0}, 1}, ContainerState::Gone);
    const auto reader = with_volume(job(1, 1, "look"));
    (void)lone.learns(reader);
    const auto id = lone.runs(reader);
    ASSERT_EQ(lone.machine().ledger().with_volume(kData).size(), 1U);
    EXPECT_TRUE(all<DeleteVolume>(lone.learns_of_deletion("look")).empty());
    EXPECT_TRUE(all<DeleteVolume>(lone.reports(id, ContainerState::Gone)).empty());
    EXPECT_EQ(all<DeleteVolume>(lone.learns_of_deletion("web")).size(), 1U);
}

TEST(ImpliedHolders, LetItGoWithTheLastJobThatMountsItOnceItsOwnerIsDeleted) {
    LoneExecutor lone;
    (void)lone.starts();
    (void)lone.learns(implied(job()));
    const auto owner = lone.runs(implied(job()));
    const auto spec = with_volume(job(1, 1, "look"));
    (void)lone.learns(spec);
    const auto reader = lone.runs(spec);
    (void)lone.learns_of_deletion("web");
    EXPECT_TRUE(all<DeleteVolume>(lone.reports(owner, ContainerState::Gone)).empty());
    (void)lone.learns_of_deletion("look");
    EXPECT_EQ(all<DeleteVolume>(lone.reports(reader, ContainerState::Gone)).size(), 1U);
}

TEST(ImpliedHolders, LeaveNoFolderOfAStartThatFailed) {
    LoneExecutor lone;
    (void)lone.starts();
    auto spec = implied(job());
    spec.restart = RestartPolicy::Never;
    (void)lone.takes(spec, {{0, 1, {}}});
    const auto over = lone.reports({{"web", 0}, 1}, ContainerState::StartFailed);
    EXPECT_EQ(all<DeleteVolume>(over).size(), 1U);
}

TEST(ImpliedHolders, AreLeftBehindByWhoMayNotWaitForThem) {
    LoneExecutor lone;
    (void)lone.starts();
    (void)lone.meets(kBob);
    (void)lone.sees_volume(kBob, kData, record_of("web"));
    const auto spec = implied(job());
    ASSERT_EQ(refused(lone.takes(spec, {{0, 1, {}}})).size(), 1U) << "bob is there";
    lone.view().facts[kBob] = facts_of("bob");
    auto moved = spec;
    moved.constraints = {{"node.name", Constraint::Op::Equals, "self"}};
    ASSERT_EQ(refused(lone.takes(moved, {{0, 2, {}}})).size(), 1U) << "a constraint is no consent";
    moved.on_volume_loss = OnVolumeLoss::Recreate;
    EXPECT_EQ(accepted(lone.takes(moved, {{0, 3, {}}})).size(), 1U) << "bob may not run it";
}

// ---- where their slots may go

TEST_F(Pinning, KeepsASlotAtAVolumeOfItsImageToo) {
    (void)lone.sees_volume(kAnn, kData, record_of(name));
    EXPECT_EQ(asked_of(lone.learns(implied(job(1, 1, name)))), (std::vector{kAnn}));
}

TEST_F(Pinning, WaitsForAnAnonymousVolumeAsForANamedOne) {
    (void)lone.sees_volume(kAnn, kData, record_of(name));
    (void)lone.accepts(all_bid(lone.learns(implied(job(1, 1, name)))));
    auto effects = lone.stands(kAnn, Standing::Dead);
    LoneCoordinator::append(effects, lone.waits(seconds{4000}));
    EXPECT_THAT(asked_of(effects), IsEmpty());
    EXPECT_THAT(lone.machine().sentence(name), HasSubstr("waits for ann, which holds volume"));
}

TEST_F(Pinning, LetsARunStartAtOnceWithoutTheAnonymousVolumeOfALostNode) {
    View view{.self = kSelf};
    view.see(kMorning, PeerChanged{kAnn, Standing::Dead});
    view.see(VolumeSeen{kAnn, kData, record_of(name)});
    const CoordinatorConfig config{};
    auto spec = implied(job(1, 1, name));
    const auto waits = [&] { return Pins{view, config}.of(kMorning + seconds{5}, spec, 0).waits; };
    EXPECT_NE(waits(), "");
    spec.schedule.push_back({.cron = "0 2 * * *"});
    EXPECT_EQ(waits(), "");
}

TEST_F(Pinning, LeavesAVolumeOfAnImageBehindForAConstraintOnlyWithRecreate) {
    (void)lone.sees_volume(kAnn, kData, record_of(name));
    auto spec = implied(job(1, 1, name));
    spec.constraints = {{"node.name", Constraint::Op::Equals, "bob"}};
    EXPECT_THAT(asked_of(lone.learns(spec)), IsEmpty());
    spec.on_volume_loss = OnVolumeLoss::Recreate;
    auto effects = lone.learns(spec, 2);
    LoneCoordinator::append(effects, lone.waits(seconds{1}));
    EXPECT_THAT(asked_of(effects), testing::Contains(kBob));
}

// Every executor would refuse the slot, so asking them would never end.
TEST_F(Pinning, WaitsForAVolumeWhoseHolderDoesNotKnowItAsThatOfAnImage) {
    (void)lone.sees_volume(kAnn, kData, record_of(""));
    (void)lone.accepts(all_bid(lone.learns(implied(job(1, 1, name)))));
    auto effects = lone.stands(kAnn, Standing::Dead);
    LoneCoordinator::append(effects, lone.waits(seconds{400}));
    EXPECT_THAT(asked_of(effects), IsEmpty());
    EXPECT_THAT(lone.machine().sentence(name), HasSubstr("waits for ann, which holds volume"));
}

}  // namespace
}  // namespace shoal::placement
