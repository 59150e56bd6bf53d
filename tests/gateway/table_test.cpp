// Which route gets a request, and which jobs are admitted.
#include "node/gateway/admission.h"
#include "tests/gateway/cluster_fixture.h"

namespace shoal::gateway {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

class Routes : public GatewayTest {
protected:
    [[nodiscard]] std::string label(const std::string& host, const std::string& path) const {
        const auto all = table();
        const Entry* entry = find_entry(all, host, path);
        return entry == nullptr ? "none" : job::route_label(entry->route);
    }

    [[nodiscard]] std::string refusal(const job::Spec& spec) const {
        const auto admitted = admit_job({view_, settings_}, spec);
        return admitted ? "" : admitted.error().detail;
    }
};

TEST_F(Routes, TheLongestPathOfTheMostSpecificHostWins) {
    submit("shop/web", {{.host = "a.test", .port = 80},
                        {.host = "a.test", .path = "/api", .port = 80},
                        {.host = "a.test", .path = "/api/v1", .exact = true, .port = 80},
                        {.host = "a.test", .path = "/old", .prefix = true, .port = 80},
                        {.host = "*.test", .path = "/api", .port = 80}});
    EXPECT_EQ(label("a.test", "/apix"), "a.test");
    EXPECT_EQ(label("a.test", "/api/v1/x"), "a.test/api");
    EXPECT_EQ(label("a.test", "/api/v1"), "a.test/api/v1$");
    EXPECT_EQ(label("a.test", "/older"), "a.test/old*");
    EXPECT_EQ(label("b.test", "/api"), "*.test/api");
    EXPECT_EQ(label("b.test", "/"), "none");
    EXPECT_EQ(label("x.b.test", "/api"), "none");
}

TEST_F(Routes, TheNameOfAReplicaMeetsTheGuardsOfOtherPaths) {
    submit("shop/web", {{.host = "a.test", .port = 80, .replica_hosts = true}});
    submit("shop/admin", {{.host = "a.test", .path = "/admin", .port = 80}});
    EXPECT_EQ(label("0.a.test", "/admin"), "a.test/admin");
}

TEST_F(Routes, AfterAPartitionTheOlderRouteCountsEvenIfItsJobIsUpdated) {
    submit("z/web", {{.host = "a.test", .port = 80}});
    submit("a/web", {{.host = "a.test", .port = 80}});
    submit("z/web", {{.host = "a.test", .port = 81}});
    const auto all = table();
    EXPECT_EQ(all.entries.begin()->second.job, "z/web");
    ASSERT_THAT(all.rejected, SizeIs(1));
    EXPECT_EQ(all.rejected[0].reason, "z/web has had this route for longer");
}

TEST_F(Routes, AJobIsNeverServedBehindTheGuardsOfAnother) {
    submit("shop/web", {{.host = "a.test", .port = 80}});
    submit("shop/next", {{.host = "a.test", .port = 80, .allow = {"10.0.0.0/8"}}});
    EXPECT_THAT(table().entries.begin()->second.targets, SizeIs(1));
    EXPECT_THAT(table().rejected.at(0).reason, HasSubstr("differ from those of shop/web"));
}

TEST_F(Routes, ARejectedRouteDoesNotFallThroughToAShorterPath) {
    submit("shop/web", {{.host = "a.test", .port = 80}, {.host = "a.test", .path = "/admin"}});
    const auto all = table();
    EXPECT_EQ(find_entry(all, "a.test", "/admin")->route.respond.status, 503U);
}

TEST_F(Routes, AdmissionSaysWhyARouteCannotBeServed) {
    const auto of = [&](job::Route route) {
        return refusal({.name = "web", .routes = {std::move(route)}});
    };
    EXPECT_EQ(of({.host = "a.example.com", .port = 80}), "");
    EXPECT_THAT(of({.host = "a.test"}), HasSubstr("write HOST:PORT"));
    EXPECT_THAT(of({.host = "*.example.com", .port = 80}), HasSubstr("wildcard certificate"));
    EXPECT_THAT(of({.host = "intranet", .port = 80}), HasSubstr("no public CA"));
    EXPECT_THAT(of({.host = "a.example.com", .port = 80, .tls = job::RouteTls::Internal}),
                HasSubstr("ca-names"));
}

TEST_F(Routes, APublishedPortAndARouteRefuseEachOther) {
    job::Spec proxy{.name = "proxy"};
    proxy.container.ports = {{.host_port = 443, .container_port = 443}};
    const job::Spec web{.name = "web", .routes = {{.host = "a.test", .port = 80}}};
    EXPECT_EQ(refusal(proxy), "");
    submit(proxy);
    EXPECT_THAT(refusal(web), HasSubstr("job proxy publishes port 443"));
    submit(web);
    EXPECT_EQ(refusal(web) + refusal(proxy), "") << "neither adds anything";
    proxy.name = "second";
    EXPECT_THAT(refusal(proxy), HasSubstr("the routes of web"));
    ASSERT_TRUE(apply_setting(settings_, "ports", "8080,8443"));
    EXPECT_EQ(refusal(web) + refusal(proxy), "");
}

}  // namespace
}  // namespace shoal::gateway
