// New volumes that jobs connect are created on one node. The scenario `connected-volumes` of the
// simulator checks the same for generated projects.
#include "tests/placement/world.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

job::Spec shop_job(const std::string& name, const std::vector<std::string>& shared = {},
                   std::uint64_t gen = 1) {
    auto spec = job(1, gen, "shop/" + name);
    spec.container.image = name;
    spec.container.need = {100, kGiB / 4};
    for (const auto& volume : shared) {
        spec.container.mounts.push_back({.source = volume, .target = "/" + volume, .shared = true});
    }
    spec.template_hash = job::template_hash(spec.container);
    return spec;
}

job::Spec bound_to(job::Spec spec, const std::string& node) {
    spec.constraints = {{"node.name", Constraint::Op::Equals, node}};
    return spec;
}

job::Spec coming_after(job::Spec spec, const std::string& name) {
    spec.after.push_back({.job = "shop/" + name});
    return spec;
}

job::Spec with_memory(job::Spec spec, std::uint64_t gib) {
    spec.container.need.memory_bytes = gib * kGiB;
    return spec;
}

// The node of the job's first running replica, or 3 if it has none.
std::size_t node_of_service(const World& world, const std::string& name) {
    const auto counts = world.running("shop/" + name);
    const auto found = std::ranges::find_if(counts, [](auto count) { return count != 0; });
    return static_cast<std::size_t>(found - counts.begin());
}

std::string explanations_of(World& world, const std::string& name) {
    return world[0].sentence("shop/" + name) + world[1].sentence("shop/" + name) +
           world[2].sentence("shop/" + name);
}

TEST(ConnectedVolumes, AreCreatedOnOneNodeInAnyOrderAndWithAnyNames) {
    for (const std::string prefix : {"shop_", "a", "b", "c"}) {
        std::vector specs{coming_after(shop_job("backup", {prefix + "db", prefix + "files"}), "db"),
                          shop_job("db", {prefix + "db"}), shop_job("web", {prefix + "files"})};
        do {
            World world{3};
            world.submits_together(specs);
            world.runs(seconds{2});
            ASSERT_LT(node_of_service(world, "backup"), 3U) << prefix;
        } while (std::ranges::next_permutation(specs, {}, &job::Spec::name).found);
    }
}

TEST(ConnectedVolumes, LeaveIndependentGroupsAndServicesSpread) {
    World world{3};
    world.submits_together({shop_job("a", {"shop_a"}), shop_job("b", {"shop_b"}), shop_job("c"),
                            coming_after(shop_job("x", {"shop_a"}), "a"),
                            coming_after(shop_job("y", {"shop_b"}), "b")});
    const std::set nodes{node_of_service(world, "a"), node_of_service(world, "b"),
                         node_of_service(world, "c")};
    EXPECT_THAT(nodes, ElementsAre(0, 1, 2));
}

TEST(ConnectedVolumes, GoToTheNodeOfABoundJobThatComesLater) {
    for (std::size_t node = 0; node < 3; ++node) {
        World world{3};
        const auto name = "n" + std::to_string(node + 1);
        world.submits_together({shop_job("db", {"shop_a"}),
                                coming_after(shop_job("link", {"shop_a", "shop_b"}), "db"),
                                bound_to(coming_after(shop_job("app", {"shop_b"}), "link"), name)});
        EXPECT_EQ(node_of_service(world, "app"), node);
    }
}

TEST(ConnectedVolumes, WaitOnlyBrieflyForAJobThatCanRunNowhere) {
    World world{3};
    world.submits_together(
        {shop_job("db", {"shop_a"}), bound_to(shop_job("app", {"shop_a"}), "nowhere")});
    world.runs(seconds{4});
    EXPECT_EQ(node_of_service(world, "db"), 3U);
    world.runs(seconds{2});
    EXPECT_LT(node_of_service(world, "db"), 3U);
}

TEST(ConnectedVolumes, WaitForAFullNodeUntilTheConnectionEnds) {
    World world{3};
    world.submits(bound_to(with_memory(shop_job("db", {"shop_a"}), 4), "n2"));
    world.submits_together({coming_after(shop_job("backup", {"shop_a", "shop_b"}), "web"),
                            shop_job("web", {"shop_b"})});
    world.runs(minutes{1});
    EXPECT_EQ(node_of_service(world, "web"), 3U);
    EXPECT_THAT(explanations_of(world, "web"),
                HasSubstr("n1 lacks volume shop_a.0, which is on n2 and which shop/backup needs"));
    world.deletes("shop/backup");
    world.runs(seconds{6});
    EXPECT_LT(node_of_service(world, "web"), 3U);
}

TEST(ConnectedVolumes, ChooseANodeWithRoomForAllAndKeepOtherServicesOutOfIt) {
    World world{3};
    world.submits(bound_to(with_memory(job(1, 1, "one"), 2), "n1"));
    world.submits(bound_to(with_memory(job(1, 1, "two"), 2), "n2"));
    world.submits(bound_to(with_memory(job(1, 1, "three"), 1), "n3"));
    world.submits_together({with_memory(shop_job("db", {"shop_a"}), 1),
                            coming_after(with_memory(shop_job("app", {"shop_a"}), 2), "queue")});
    EXPECT_EQ(node_of_service(world, "db"), 2U);
    auto queue = with_memory(shop_job("queue"), 1);
    queue.replicas = 3;
    world.submits(queue);
    EXPECT_EQ(node_of_service(world, "app"), 2U);
}

TEST(ConnectedVolumes, AvoidANodeWhereALaterJobWouldLackItsPort) {
    World world{3};
    auto proxy = job(2, 1, "proxy");
    proxy.container.ports = {{.host_port = 80, .container_port = 80}};
    proxy.constraints = {{"node.name", Constraint::Op::NotEquals, "n2"}};
    world.submits(proxy);
    world.submits(bound_to(with_memory(job(1, 1, "load"), 3), "n2"));
    auto app = coming_after(shop_job("app", {"shop_a"}), "db");
    app.container.ports = proxy.container.ports;
    world.submits_together({shop_job("db", {"shop_a"}), app});
    EXPECT_EQ(node_of_service(world, "app"), 1U);
}

TEST(ConnectedVolumes, MoveAReplicaThatItsPortWouldKeepInPlace) {
    World world{3};
    auto web = shop_job("web");
    web.container.ports = {{.host_port = 80, .container_port = 80}};
    world.submits(web);
    const auto other = (node_of_service(world, "web") + 1) % 3;
    world.submits(bound_to(shop_job("db", {"shop_a"}), "n" + std::to_string(other + 1)));
    auto next = shop_job("web", {"shop_b"}, 5);
    next.container.ports = web.container.ports;
    world.submits_together({coming_after(shop_job("backup", {"shop_a", "shop_b"}), "web"), next});
    world.runs(seconds{30});
    EXPECT_EQ(node_of_service(world, "backup"), other);
}

TEST(ConnectedVolumes, PreferOneNodeWhileTheJobThatSharesThemIsNotStarted) {
    World world{3};
    world.submits(shop_job("db", {"shop_a"}));
    world.runs(minutes{1});
    world.submits(shop_job("web", {"shop_b"}));
    EXPECT_EQ(node_of_service(world, "web"), node_of_service(world, "db"));
}

TEST(ConnectedVolumes, AreRecreatedOnOneNode) {
    std::vector specs{shop_job("db", {"shop_a"}), shop_job("web", {"shop_b"}),
                      shop_job("zip", {"shop_a", "shop_b"})};
    for (auto& spec : specs) {
        spec.on_volume_loss = OnVolumeLoss::Recreate;
    }
    World world{3};
    world.submits_together(specs);
    world.dies(node_of_service(world, "zip"), Standing::Dead);
    world.runs(minutes{1});
    ASSERT_LT(node_of_service(world, "zip"), 3U);
    EXPECT_EQ(node_of_service(world, "db"), node_of_service(world, "zip"));
    EXPECT_EQ(node_of_service(world, "web"), node_of_service(world, "zip"));
}

}  // namespace
}  // namespace shoal::placement
