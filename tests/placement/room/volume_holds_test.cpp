// An executor with four cores keeps room for the services of its volumes.
#include "placement/model/copy_index.h"
#include "tests/placement/lone_executor.h"
#include "tests/placement/room/sized_jobs.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

struct ResidentVolume : testing::Test {
    ResidentVolume() {
        (void)lone.starts();
        (void)lone.is_given(data, "/srv/data");
        (void)lone.sees_volume(kSelf, data);
    }

    static job::Spec with_data(job::Spec spec) {
        spec.container.mounts.push_back({.source = "data", .target = "/data"});
        return spec;
    }

    bool gets_bid(const job::Spec& spec) {
        (void)lone.learns(spec);
        const bool has_bid = !sent<Bid>(lone.asked(request_for(spec))).empty();
        (void)lone.withdrawn(spec.name);
        return has_bid;
    }

    LoneExecutor lone;
    VolumeId data{"data", 0};
    job::Spec database = with_data(sized_service("db", 3000));
    job::Spec web = sized_service("web", 2000);
};

TEST_F(ResidentVolume, KeepsRoomFromEqualPrioritiesButNotFromHigherOnes) {
    (void)lone.learns(database);
    EXPECT_FALSE(gets_bid(web));
    EXPECT_TRUE(gets_bid(sized_service("small", 1000)));
    EXPECT_TRUE(gets_bid(sized_service("urgent", 2000, 5)));
    EXPECT_TRUE(gets_bid(database));
}

TEST_F(ResidentVolume, GivesUpRoomForWhichNoCoordinatorAsks) {
    (void)lone.learns(database);
    EXPECT_FALSE(gets_bid(web));
    (void)lone.waits(seconds{59});
    EXPECT_FALSE(gets_bid(web));
    (void)lone.waits(seconds{2});
    EXPECT_TRUE(gets_bid(web));
}

TEST_F(ResidentVolume, KeepsNoRoomThatItsDependencyNeeds) {
    database.after.push_back({.job = web.name});
    (void)lone.learns(database);
    EXPECT_TRUE(gets_bid(web));
}

TEST_F(ResidentVolume, KeepsNoRoomForAGroupThatDoesNotFitWhole) {
    (void)lone.learns(database);
    (void)lone.learns(with_data(sized_service("worker", 2000)));
    EXPECT_TRUE(gets_bid(web));
}

TEST(MoveToAFullNode, IsGrantedOnlyWhenAStoppingReplicaHasEnded) {
    LoneExecutor lone;
    CopyIndex index;
    lone.view().copies = &index;
    (void)lone.starts();
    lone.view().see(FactsSeen{kSelf, facts_of("self")});
    (void)lone.meets(kAnn);
    const auto slow = sized_service("slow", 3000);
    (void)lone.learns(slow);
    const ContainerId stopping = lone.runs(slow);
    (void)lone.synced(lone.learns_of_deletion(slow.name));
    (void)lone.learns(ResidentVolume::with_data(sized_service("db", 2000)));
    (void)lone.sees_volume(kAnn, {"data", 0});
    const GroupRecord group{.history = 7,
                            .volumes = {{{"data", 0}, {.used = true}}},
                            .round = 3,
                            .move = {.from = kAnn, .to = kSelf, .first_round = 3, .active = true}};
    (void)index.see({kAnn, group_key(group.history), Blob{encode_group(group)}});
    lone.machine().line().review_holds(kMorning);
    EXPECT_EQ(lone.machine().line().granted_move(group.history), 0U);
    (void)lone.synced(lone.reports(stopping, ContainerState::Gone));
    (void)lone.waits(seconds{1});
    EXPECT_EQ(lone.machine().line().granted_move(group.history), 3U);
}

}  // namespace
}  // namespace shoal::placement
