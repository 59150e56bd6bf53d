// A release that moves a volume between two jobs that both stay.
#include "tests/placement/lone_executor.h"

#include <gtest/gtest.h>

#include <string>

namespace shoal::placement {
namespace {

job::Spec writing_job(const std::string& name, std::uint64_t gen, const std::string& volume) {
    auto out = job(1, gen, name);
    out.container.mounts.push_back({.source = volume, .target = "/data"});
    return out;
}

struct FormerWriter : testing::Test {
    FormerWriter() {
        (void)node.starts();
        (void)node.meets(kAnn);
        writer = node.runs(writing_job("shop/vpn", 1, "data"));
    }

    Effects place(const job::Spec& spec, Epoch epoch = 1) {
        (void)node.learns(spec, spec.template_gen);
        AwardedSlot slot{.index = 0, .epoch = epoch};
        if (epoch > 1) slot.replaces = Replaces{kSelf, epoch - 1};
        return node.takes(spec, {slot});
    }

    LoneExecutor node;
    ContainerId writer;
    job::Spec without_volume = job(1, 2, "shop/vpn");
    job::Spec database = writing_job("shop/db", 1, "data");
};

TEST_F(FormerWriter, EndsBeforeTheNewWriterStarts) {
    (void)node.learns(without_volume, 2);
    EXPECT_FALSE(has<StartContainer>(place(database)));
    (void)node.sees(kAnn, claim_of(without_volume, 0, 2, ClaimState::Starting));
    EXPECT_FALSE(has<StartContainer>(node.waits(seconds{60})));
    (void)node.sees(kAnn, claim_of(without_volume, 0, 2));
    EXPECT_FALSE(has<StartContainer>(node.waits(seconds{2})));
    (void)node.reports(writer, ContainerState::Gone);
    EXPECT_TRUE(has<StartContainer>(node.waits(seconds{1})));
}

TEST_F(FormerWriter, KeepsRunningAloneWhileItsReplacementIsHeldBack) {
    (void)node.learns(without_volume, 2);
    Effects effects = place(database);
    LoneExecutor::append(effects, node.waits(seconds{60}));
    EXPECT_FALSE(has<StartContainer>(effects));
    EXPECT_FALSE(has<StopContainer>(effects));
}

TEST_F(FormerWriter, IsStoppedIfItsReplacementWaitsForTheNewWriter) {
    without_volume.after = {{.job = "shop/db"}};
    (void)node.learns(without_volume, 2);
    const Effects awarded = place(database);
    EXPECT_EQ(last_claim(awarded, writer).state, ClaimState::Draining);
    EXPECT_FALSE(has<StartContainer>(awarded));
    EXPECT_FALSE(has<StartContainer>(node.waits(seconds{5})));
    (void)node.reports(writer, ContainerState::Gone);
    EXPECT_TRUE(has<StartContainer>(node.waits(seconds{1})));
}

TEST_F(FormerWriter, IsNotStoppedBeforeTheNewWriterHasItsImage) {
    without_volume.after = {{.job = "shop/db"}};
    (void)node.learns(without_volume, 2);
    node.lacks_images();
    Effects effects = place(database);
    LoneExecutor::append(effects, node.waits(seconds{5}));
    EXPECT_FALSE(has<StopContainer>(effects));
}

TEST_F(FormerWriter, DoesNotStartAgainBesideTheNewWriter) {
    (void)node.learns(without_volume, 2);
    (void)place(database);
    node = LoneExecutor{node.disk()};
    node.view().see(JobChanged{without_volume.name, 2, without_volume});
    node.view().see(JobChanged{database.name, 1, database});
    Effects effects = node.starts();
    LoneExecutor::append(effects, node.waits(seconds{5}));
    const auto starts = all<StartContainer>(effects);
    ASSERT_EQ(starts.size(), 1U);
    EXPECT_EQ(starts.front().id.slot.job, "shop/db");
}

TEST_F(FormerWriter, IsNotAwaitedByAJobThatAlwaysSharedTheVolume) {
    without_volume.release = {.number = 2, .id = {1, 2}};
    (void)node.learns(without_volume, 2);
    EXPECT_TRUE(has<StartContainer>(place(database)));
}

TEST_F(FormerWriter, IsStillAwaitedAfterALaterReleaseOfItsJob) {
    database.release = {.number = 2, .id = {1, 2}};
    without_volume.release = {.number = 3, .id = {1, 3}};
    (void)node.learns(without_volume, 2);
    EXPECT_FALSE(has<StartContainer>(place(database)));
}

TEST_F(FormerWriter, IsAwaitedIfTheAwardArrivesBeforeItsRelease) {
    (void)node.learns(writing_job("shop/vpn", 1, "data"));
    EXPECT_FALSE(has<StartContainer>(node.takes(database, {{0, 1, {}}})));
    (void)node.learns(database);
    EXPECT_TRUE(has<StartContainer>(node.waits(seconds{1}))) << "the release lets both write";
}

TEST_F(FormerWriter, IsNoJobThatKeepsTheVolume) {
    (void)node.learns(writing_job("shop/vpn", 2, "data"), 2);
    EXPECT_TRUE(has<StartContainer>(place(database)));
}

TEST_F(FormerWriter, StopsFirstIfTwoJobsExchangeTheirVolumes) {
    (void)node.runs(writing_job("shop/db", 1, "other"));
    const auto next_database = writing_job("shop/db", 2, "data");
    (void)node.learns(next_database, 2);
    const Effects awarded = place(writing_job("shop/vpn", 2, "other"), 2);
    EXPECT_EQ(last_claim(awarded, writer).state, ClaimState::Draining);
}

}  // namespace
}  // namespace shoal::placement
