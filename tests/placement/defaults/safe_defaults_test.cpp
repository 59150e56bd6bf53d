// Who owns a host port, and which nodes exchange plain text.
#include "node/base/level.h"
#include "placement/rules/defaults/port_owners.h"
#include "placement/rules/defaults/restrictions.h"
#include "placement/rules/defaults/split_volumes.h"

#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

constexpr NodeId kHere{0, 1};
constexpr NodeId kThere{0, 2};

job::Spec publishing(const std::string& name, job::PortWish port = {.host_port = 8080}) {
    job::Spec spec{.name = name};
    port.container_port = 80;
    spec.container.ports = {port};
    return spec;
}

class PortOwners : public testing::Test {
protected:
    void store(const job::Spec& spec) { view_.see(JobChanged{spec.name, ++generation_, spec}); }

    [[nodiscard]] std::string rival(const job::Spec& spec) const {
        return new_port_rival(view_, spec).value_or(PortRival{}).job;
    }

    View view_;
    std::uint64_t generation_ = 0;
};

TEST_F(PortOwners, AreProjectsAndJobsWithoutOne) {
    store(publishing("shop/web"));
    store(publishing("one", {.host_port = 81}));
    EXPECT_EQ(rival(publishing("blog/web")), "shop/web");
    EXPECT_EQ(rival(publishing("shop/next")), "");
    EXPECT_EQ(rival(publishing("two", {.host_port = 81})), "one");
    EXPECT_EQ(rival(publishing("blog/web", {.host_port = 8080, .protocol = job::Protocol::Udp})),
              "");
    EXPECT_EQ(rival(publishing("blog/web", {.host_port = 8080, .host_port_last = 8090})), "");
}

TEST_F(PortOwners, AReleaseKeepsThePortOfItsLastGoodVersion) {
    auto moved = publishing("shop/web", {.host_port = 8081});
    moved.template_gen = 1;
    moved.before = job::Before{.container = publishing("shop/web").container};
    store(moved);
    EXPECT_EQ(rival(publishing("blog/web")), "shop/web");
}

TEST_F(PortOwners, AStoppedJobGivesItsPortUpAndAnExistingConflictStays) {
    auto stopped = publishing("shop/web");
    stopped.replicas = 0;
    store(stopped);
    EXPECT_EQ(rival(publishing("blog/web")), "");
    store(publishing("blog/web"));
    EXPECT_EQ(rival(publishing("shop/web")), "blog/web");
    store(publishing("shop/web"));
    EXPECT_EQ(rival(publishing("shop/web")), "");
    EXPECT_TRUE(port_rival(view_, publishing("shop/web")));
}

TEST_F(PortOwners, JobsOnDifferentNodesShareAPortThatOnlyTheirNodesPublish) {
    const auto on_node = [](const char* name, const char* node, bool shared) {
        auto spec = publishing(name, {.host_port = 8080, .shared = shared});
        spec.constraints = {{.attribute = "node.name", .value = node}};
        return spec;
    };
    store(on_node("shop/web", "a", false));
    EXPECT_EQ(rival(on_node("blog/web", "b", false)), "");
    EXPECT_EQ(rival(on_node("blog/web", "a", false)), "shop/web");
    EXPECT_EQ(rival(on_node("blog/web", "b", true)), "shop/web");
}

bool need_tunnel(Restriction here, NodeFacts there) {
    View view;
    view.self = kHere;
    view.facts[kHere] = {.level = kLevel, .routes = true, .tunnel_only = here};
    view.facts[kThere] = std::move(there);
    return needs_tunnel(view, kThere);
}

TEST(PlainText, TakesTheSettingOnBothNodesOnceTheyAreUpgraded) {
    using enum Restriction;
    EXPECT_TRUE(need_tunnel(Default, {.level = kLevel, .routes = true}));
    EXPECT_TRUE(need_tunnel(Off, {.level = kLevel, .routes = true}));
    EXPECT_TRUE(need_tunnel(Default, {.level = kLevel, .routes = true, .tunnel_only = Off}));
    EXPECT_FALSE(need_tunnel(Off, {.level = kLevel, .routes = true, .tunnel_only = Off}));
    EXPECT_FALSE(need_tunnel(Default, {.level = kSupportedLevel, .routes = true}));
    EXPECT_TRUE(need_tunnel(On, {.level = kSupportedLevel, .routes = true}));
    EXPECT_FALSE(need_tunnel(On, {.level = kLevel, .routes = false}));
}

TEST(SplitVolumes, NeedNoConsentIfEachReplicaHasItsOwnNode) {
    job::Spec spec{.name = "cache/redis", .replicas = 3};
    spec.container.mounts.push_back({.source = "cache_data", .target = "/data"});
    for (const std::uint32_t per_node : {0U, 1U, 2U}) {
        spec.per_node_max = per_node;
        EXPECT_EQ(unasked_splits(View{}, spec).empty(), per_node == 1) << per_node;
    }
}

TEST(Metadata, StaysOpenOnlyForAnOlderJobOnANodeThatDidNotBlockIt) {
    EXPECT_TRUE(keeps_metadata_access({}, {.routes = true}));
    EXPECT_FALSE(keeps_metadata_access({.safe_defaults = true}, {.routes = true}));
    EXPECT_FALSE(keeps_metadata_access({}, {.routes = true, .block_metadata = Restriction::On}));
}

}  // namespace
}  // namespace shoal::placement
