// The cluster's services in the words of the network, and the names containers find them by.
#include "node/host/containerd/service_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host::ctrd {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

const placement::ContainerId kNamed{{"shop/web", 0}, 1};
const placement::ContainerId kApi{{"shop/api", 0}, 1};

ServiceTable table() {
    const placement::ServedPort dns{{53, job::Protocol::Udp}, 20'001};
    NamedProject shop{.name = "shop", .containers = {kNamed, kApi}};
    shop.services = {{.name = "api", .aliases = {"backend", "WEB", "Main"}},
                     {.name = "web", .aliases = {"main"}}};
    shop.services[0].replicas = {{.here = true, .container = kApi},
                                 {.address = "192.0.2.7", .ports = {dns}},
                                 {.address = "2001:db8::7", .ports = {dns}}};
    shop.services[0].staying = {{.address = "192.0.2.8", .ports = {dns}}};
    shop.links["shop/web"] = {{"database", "api"}, {"bad name", "api"}};
    return {{shop}, {"192.0.2.7", "2001:db8::7"}};
}

std::string name_of(const placement::ContainerId& id) {
    return "c-" + std::string{job::service_of(id.slot.job)};
}

std::vector<std::string> names(const std::string& job) {
    const auto address = [](const std::string& project, const std::string& service) {
        return std::optional{network::Ipv4{project == "shop" && service == "api" ? 1U : 2U}};
    };
    std::vector<std::string> out;
    for (const auto& name : host_names(table(), job, address))
        out.push_back(name.name + "=" + std::to_string(name.address.value));
    return out;
}

TEST(ServiceNames, BecomeProjectsOfTheNetwork) {
    const auto projects = projects_of(table(), name_of);
    ASSERT_THAT(projects, SizeIs(1));
    EXPECT_THAT(projects[0].containers, ElementsAre("c-web", "c-api"));
    const network::Replica here{"c-api", {}, {}};
    const network::Replica far{
        {}, *network::parse_ipv4("192.0.2.7"), {{network::Protocol::Udp, 53, 20'001}}};
    ASSERT_THAT(projects[0].services, SizeIs(2));
    EXPECT_THAT(projects[0].services[0].replicas, ElementsAre(here, far));
    ASSERT_THAT(projects[0].services[0].staying, SizeIs(1));
    EXPECT_EQ(projects[0].services[0].staying[0].node, *network::parse_ipv4("192.0.2.8"));
    EXPECT_THAT(projects[0].services[1].replicas, IsEmpty());
    EXPECT_THAT(members_of(table()), ElementsAre(*network::parse_ipv4("192.0.2.7")));
}

TEST(ServiceNames, StandOnceForTheFirstThatHasThem) {
    EXPECT_THAT(names("shop/web"),
                ElementsAre("database=1", "api=1", "web=2", "backend=1", "Main=1"));
    EXPECT_THAT(names("shop/api"), ElementsAre("api=1", "web=2", "backend=1", "Main=1"));
    EXPECT_THAT(names("other/api"), IsEmpty());
    EXPECT_THAT(names("api"), IsEmpty());
}

TEST(ServiceNames, OfNetworksComeAfterThoseOfSiblings) {
    auto all = table();
    NamedProject web{.name = "~web", .containers = {kNamed}};
    web.services = {{.name = "wiki/app", .aliases = {"app", "API"}}};
    all.projects.insert(all.projects.begin(), web);
    const auto address = [](const std::string& project, const std::string&) {
        return std::optional{network::Ipv4{project == "~web" ? 9U : 1U}};
    };
    const auto has_app = [&](const std::string& job) {
        const auto names = host_names(all, job, address);
        return std::any_of(names.begin(), names.end(), [](const network::HostName& one) {
            return one.name == "app" && one.address.value == 9;
        });
    };
    EXPECT_TRUE(has_app("shop/web"));
    EXPECT_FALSE(has_app("shop/api")) << "it is not in that network";
    for (const auto& name : host_names(all, "shop/web", address)) {
        EXPECT_TRUE(name.name != "api" || name.address.value == 1U);
    }
}

TEST(CallerNames, AreOfTheNodeItselfAndTheOthersThatHaveIpv4) {
    auto of = table();
    of.self = "192.0.2.1";
    std::vector<std::string> lines;
    for (const auto& name : caller_names(of, "shop/web", *network::parse_ipv4("10.210.4.1")))
        lines.push_back(to_string(name.address) + " " + name.name);
    EXPECT_THAT(lines, ElementsAre("10.210.4.1 host.shoal.internal",
                                   "192.0.2.1 node-192-0-2-1.shoal.internal",
                                   "192.0.2.7 node-192-0-2-7.shoal.internal"));
    of.self = "192.0.2.7";  // Two nodes on one host.
    EXPECT_THAT(caller_names(of, "shop/web", *network::parse_ipv4("10.210.4.1")), SizeIs(2));
}

TEST(CallerNames, AreOfSiblingsAndOfTheGatewaysOfOtherNodesToo) {
    auto of = table();
    of.projects[0].addresses = {0x0ac00205};
    of.peers = {{.claim = {.base = 0x0ac00200, .prefix = 24}}};
    EXPECT_EQ(caller_names(of, "shop/web", {}).back().name, "container-10-192-2-5.shoal.internal");
    EXPECT_EQ(caller_names(of, "other/web", {}).back().name, "node-10-192-2-1.shoal.internal");
}

}  // namespace
}  // namespace shoal::host::ctrd
