// The routes, servers and gaps while a release is under way.
#include "node/gateway/admission.h"
#include "node/gateway/gaps.h"
#include "node/job/route_guards.h"
#include "tests/gateway/cluster_fixture.h"

namespace shoal::gateway {
namespace {

using placement::ClaimState;
using testing::ElementsAre;
using testing::IsEmpty;

job::Route shop_route(job::Route route = {}) {
    route.host = "a.test";
    route.port = 80;
    return route;
}

class RouteReleases : public GatewayTest {
protected:
    // The replicas of run() are those of the last good version.
    void release(const std::string& name, std::vector<job::Route> routes, job::Hold hold = {}) {
        job::Spec spec = *view_.spec(name);
        spec.before =
            job::Before{.routing = job::EarlierRoutes{spec.routes, spec.route_state.since}};
        spec.template_gen = 1;
        spec.routes = std::move(routes);
        spec.hold = std::move(hold);
        submit(spec);
    }

    void run_new(const std::string& name, bool is_canary) {
        placement::Claim claim{.slot = {name, 0}, .epoch = 2, .template_gen = 1};
        claim.state = ClaimState::Healthy;
        claim.on_trial = true;
        claim.canary = is_canary;
        view_.see(placement::ClaimSeen{kSelf, claim.slot, claim.epoch, claim});
    }

    [[nodiscard]] Entry entry(const std::string& path = "/") const {
        const auto all = table();
        EXPECT_EQ(all.rejected.size(), 0U);
        const Entry* found = find_entry(all, "a.test", path);
        return found == nullptr ? Entry{} : *found;
    }

    [[nodiscard]] Servers servers() const { return wanted().servers.at(entry().id).replicas; }
};

TEST_F(RouteReleases, ChangesWaitForTheLastOldReplicaButAddedGuardsDoNot) {
    submit("web", {shop_route({.rate = "1/s"})});
    run("web", 0);
    release("web",
            {shop_route({.concurrent = 1}), shop_route({.path = "/x", .redirect = "http://b"})});
    EXPECT_EQ(entry().route.rate, "1/s");
    EXPECT_EQ(entry().route.concurrent, 1U);
    EXPECT_TRUE(entry("/x").route.is_proxied());
    run("web", 0, 1, ClaimState::Stopped);
    EXPECT_EQ(entry().route.rate, "");
    EXPECT_FALSE(entry("/x").route.is_proxied());
}

TEST_F(RouteReleases, ANewPathTurnsOffInheritanceOnlyAfterTheLastOldReplica) {
    submit("site", {shop_route({.allow = {"10.0.0.0/8"}})});
    submit({.name = "web", .safe_defaults = true});
    run("web", 0);
    release("web", {shop_route({.path = "/open", .allow_off = true})});
    EXPECT_THAT(entry("/open").route.allow, ElementsAre("10.0.0.0/8"));
    run("web", 0, 1, ClaimState::Stopped);
    EXPECT_THAT(entry("/open").route.allow, IsEmpty());
}

TEST_F(RouteReleases, ASharedRouteSwitchesWithItsLastService) {
    for (const auto* name : {"shop/blue", "shop/green"}) {
        submit(name, {shop_route({.rate = "1/s"})});
        release(name, {shop_route()});
    }
    run("shop/green", 0);
    EXPECT_EQ(entry().targets.size(), 2U);
    EXPECT_EQ(entry().route.rate, "1/s");
}

TEST_F(RouteReleases, ARetiringJobServesUntilItsSuccessorIsReady) {
    submit("shop/web", {shop_route({.rate = "1/s"})});
    run("shop/web", 0);
    view_.jobs.at("shop/web").release.retires = true;
    const job::Spec api{.name = "shop/api",
                        .routes = {shop_route({.concurrent = 1}), shop_route({.path = "/x"})}};
    EXPECT_TRUE(admit_job({view_, settings_}, api));
    EXPECT_FALSE(admit_job({view_, settings_}, {.name = "blog/web", .routes = api.routes}));
    submit(api);
    run("shop/api", 0, 1, ClaimState::Starting);
    EXPECT_EQ(entry().job, "shop/web");
    EXPECT_EQ(entry().route.concurrent, 1U);
    EXPECT_EQ(entry("/x").job, "shop/web");
    EXPECT_EQ(entry("/x").route.rate, "1/s");
    run("shop/api", 0);
    EXPECT_EQ(entry().job, "shop/api");
    EXPECT_EQ(entry().targets.size(), 1U);
    EXPECT_EQ(entry("/x").job, "shop/api");
}

// Requests are held only for a job that expects a replica.
TEST_F(RouteReleases, AJobThatARollbackStopsHandsOverItsRouteAtOnce) {
    submit("shop/pg", {shop_route()});
    run("shop/pg", 0, 1, ClaimState::Draining);
    view_.jobs.at("shop/pg").release.retires = true;
    auto stopped = std::make_shared<job::Spec>(*view_.spec("shop/pg"));
    stopped->replicas = 0;
    view_.jobs.at("shop/pg").spec = stopped;
    submit("shop/db", {shop_route()});
    EXPECT_EQ(entry().job, "shop/db");
}

TEST_F(RouteReleases, ADroppedRouteServesOnButIsFreeForOthers) {
    submit("shop/web", {shop_route()});
    run("shop/web", 0);
    release("shop/web", {});
    run_new("shop/web", false);
    EXPECT_EQ(servers().size(), 1U);
    submit("blog/web", {shop_route()});
    EXPECT_EQ(entry().job, "blog/web");
}

TEST_F(RouteReleases, HealthIsRankedOverTheServicesThatHaveAWeight) {
    submit("shop/blue", {shop_route()});
    submit("shop/green", {shop_route()});
    run("shop/blue", 0);
    run("shop/green", 0, 1, ClaimState::Starting);
    ASSERT_EQ(servers().size(), 1U);
    EXPECT_EQ(servers().begin()->second.job, "shop/blue");
    submit("shop/blue", {shop_route({.weight = 0})});
    EXPECT_EQ(servers().size(), 2U);
}

TEST_F(RouteReleases, ACanaryGetsShardsByItsWeightAndKeepsItsStickyClients) {
    submit("web", {shop_route()});
    run("web", 0);
    run("web", 1);
    release("web", {shop_route()}, {.canary = 1, .weight = 5});
    run_new("web", true);
    const auto all = servers();
    std::vector<std::string> shards;
    for (const auto& [bucket, name] : shard_picks(all)) {
        if (all.at(name).canary) shards.push_back(name);
    }
    ASSERT_NEAR(static_cast<double>(shards.size()), 13, 8);
    run_new("web", false);
    EXPECT_EQ(servers().at(sticky_picks(servers()).at(slot_key(shards.front()))).version, 1U);
}

class RouteGaps : public GatewayTest {
protected:
    void SetUp() override {
        job::Spec spec{.name = "web", .routes = {shop_route()}};
        spec.container.mounts.push_back({.kind = job::MountKind::Volume, .source = "data"});
        submit(spec);
        EXPECT_FALSE(holds());
        run("web", 0);
        EXPECT_FALSE(holds());
        run("web", 0, 1, ClaimState::Draining);
        EXPECT_TRUE(holds());
    }

    bool holds(bool accepts = false, std::int64_t now_ms = 0) {
        return !tracker_.update(wanted(), {now_ms}, [&](const auto&) { return accepts; }).empty();
    }

    GapTracker tracker_;
};

TEST_F(RouteGaps, EndWhenTheSuccessorAcceptsConnections) {
    run("web", 0, 2);
    EXPECT_TRUE(holds());
    EXPECT_FALSE(holds(true));
    EXPECT_FALSE(holds());
}

TEST_F(RouteGaps, EndWhenTheSuccessorCrashes) {
    run("web", 0, 2, ClaimState::Backoff);
    EXPECT_FALSE(holds());
}

TEST_F(RouteGaps, EndWhenTheJobIsStopped) {
    job::Spec spec = *view_.spec("web");
    spec.replicas = 0;
    submit(spec);
    EXPECT_FALSE(holds());
}

TEST_F(RouteGaps, BecomeOutages) {
    EXPECT_TRUE(holds(false, 119'000));
    EXPECT_FALSE(holds(false, 120'000));
    EXPECT_FALSE(holds(false, 121'000));
}

TEST(RemovedGuards, AreThoseThatServedRequestsNoLongerPass) {
    const auto open = shop_route();
    const auto api = shop_route({.path = "/api", .auth = {.bearer = "tokens"}});
    EXPECT_THAT(job::removed_guards({open, api}, {open}), ElementsAre("auth of a.test/api"));
    EXPECT_THAT(job::removed_guards({api}, {api, shop_route({.path = "/api/x", .auth_off = true})}),
                ElementsAre("auth of a.test/api/x"));
    EXPECT_THAT(job::removed_guards({api}, {shop_route({.path = "/apix"})}), IsEmpty());
    EXPECT_THAT(job::removed_guards({open}, {open, api}), IsEmpty());
}

}  // namespace
}  // namespace shoal::gateway
