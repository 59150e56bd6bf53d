// A longer path inherits `auth` and `allow`, and a route that asks for HTTPS serves no HTTP.
#include "node/job/route_guards.h"
#include "tests/gateway/cluster_fixture.h"

namespace shoal::gateway {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

const job::Route kGuarded{.host = "a.test",
                          .port = 80,
                          .auth = {.bearer = "tokens"},
                          .allow = {"10.0.0.0/8"}};

job::Route at_path(const std::string& path) {
    return {.host = "a.test", .path = path, .port = 80};
}

class Inheritance : public GatewayTest {
protected:
    void deploy(const std::string& name, std::vector<job::Route> routes) {
        submit({.name = name, .routes = std::move(routes), .safe_defaults = true});
    }

    [[nodiscard]] Entry entry(const std::string& path, const std::string& host = "a.test") const {
        const auto all = table();
        return *find_entry(all, host, path);
    }
};

TEST_F(Inheritance, ALongerPathGetsTheGuardsAndTheSecretOfAnyJob) {
    deploy("blog/web", {at_path("/api"), at_path("/api/v1"), {.host = "b.test", .port = 80}});
    deploy("shop/web", {kGuarded});
    for (const char* path : {"/api", "/api/v1"}) {
        EXPECT_EQ(entry(path).route.auth, kGuarded.auth);
        EXPECT_EQ(entry(path).route.allow, kGuarded.allow);
        EXPECT_EQ(entry(path).auth.job, "shop/web");
    }
    EXPECT_FALSE(job::has_auth(entry("/", "b.test").route));
}

TEST_F(Inheritance, EachGuardIsTurnedOffOrReplacedByItself) {
    auto open = at_path("/hooks");
    open.auth_off = true;
    auto wider = at_path("/shop");
    wider.allow = {"0.0.0.0/0"};
    deploy("shop/web", {kGuarded, open, at_path("/hooks/git"), at_path("/hooksx"), wider});
    EXPECT_FALSE(job::has_auth(entry("/hooks/git").route));
    EXPECT_EQ(entry("/hooks/git").route.allow, kGuarded.allow);
    EXPECT_TRUE(job::has_auth(entry("/hooksx").route));
    EXPECT_TRUE(job::has_auth(entry("/shop").route));
    EXPECT_EQ(entry("/shop").route.allow, wider.allow);
}

TEST_F(Inheritance, ARejectedRouteStillProtectsItsPaths) {
    auto without_port = kGuarded;
    without_port.port = 0;
    deploy("shop/web", {without_port, at_path("/api")});
    ASSERT_THAT(table().rejected, Not(IsEmpty()));
    EXPECT_EQ(entry("/api").route.auth, kGuarded.auth);
}

TEST_F(Inheritance, InheritedForwardAuthenticationTurnsTheCacheOff) {
    auto cached = at_path("/news");
    cached.cache_ms = 60'000;
    deploy("shop/web",
           {{.host = "a.test", .port = 80, .auth = {.forward_job = "shop/sso"}}, cached});
    EXPECT_EQ(entry("/news").route.cache_ms, 0U);
}

TEST_F(Inheritance, AJobOfAnEarlierReleaseKeepsItsAccess) {
    submit("shop/web", {kGuarded, at_path("/api")});
    EXPECT_FALSE(job::has_auth(entry("/api").route));
    EXPECT_TRUE(entry("/api").auth.is_inherited);
}

TEST_F(Inheritance, OnlyAJobOfAnEarlierReleaseIsServedOverHttpWithoutACertificate) {
    const std::vector<job::Route> routes{{.host = "shop.example.com", .port = 80}};
    const auto rules = [&] { return config().backends.at(entry("/", routes[0].host).id).rules; };
    submit("shop/web", routes);
    EXPECT_THAT(rules(), Not(HasSubstr("no certificate yet")));
    deploy("shop/web", routes);
    EXPECT_THAT(rules(), HasSubstr("no certificate yet"));
}

TEST(RemovedGuards, CountInheritedOnes) {
    auto open = at_path("/api");
    EXPECT_THAT(job::removed_guards({kGuarded}, {kGuarded, open}), IsEmpty());
    open.auth_off = true;
    EXPECT_THAT(job::removed_guards({kGuarded, at_path("/api")}, {kGuarded, open}),
                ElementsAre("auth of a.test/api"));
}

}  // namespace
}  // namespace shoal::gateway
