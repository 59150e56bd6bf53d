// The cluster's services in the words of the network, and the names containers find them by.
#include "node/containerd/names/service_names.h"

#include "node/containerd/names/peer_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host::ctrd {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::IsSupersetOf;
using testing::SizeIs;

const placement::ContainerId kNamed{{"shop/web", 0}, 1};
const placement::ContainerId kApi{{"shop/api", 0}, 1};

ServiceTable table() {
    const placement::ServedPort dns{{53, job::Protocol::Udp}, 20'001};
    NamedProject shop{.name = "shop", .containers = {kNamed, kApi}};
    shop.services = {{.name = "api", .aliases = {"backend", "WEB", "Main"}},
                     {.name = "web", .aliases = {"front"}}};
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

// The service api has the address 1, a shared alias 3, and all others 2. Every container has 7.
HostNames names_in(const ServiceTable& all, const std::string& job) {
    const auto of_service = [](const std::string& project, const std::string& service) {
        if (project == "~web") return network::Ipv4{9};
        return network::Ipv4{service == "api" ? 1U : service.starts_with('@') ? 3U : 2U};
    };
    const auto of_container = [](const placement::ContainerId&) { return network::Ipv4{7}; };
    return host_names(all, {{job, 0}, 1}, {of_service, of_container});
}

std::vector<std::string> names(const std::string& job, const ServiceTable& all = table()) {
    std::vector<std::string> out;
    for (const auto& name : names_in(all, job).services)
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
    EXPECT_THAT(names("shop/web"), ElementsAre("database=1", "api=1", "web=2", "backend=1",
                                               "Main=1", "front=2", "shop_api=1", "shop_web=2"));
    EXPECT_THAT(names("shop/api"), ElementsAre("api=1", "web=2", "backend=1", "Main=1", "front=2",
                                               "shop_api=1", "shop_web=2"));
    EXPECT_THAT(names("other/api"), IsEmpty());
    EXPECT_THAT(names("api"), IsEmpty());
}

TEST(ServiceNames, OfNetworksComeAfterThoseOfSiblings) {
    auto all = table();
    NamedProject web{.name = "~web", .containers = {kNamed}};
    web.services = {{.name = "wiki/app", .aliases = {"app", "API"}}};
    all.projects.insert(all.projects.begin(), web);
    EXPECT_THAT(names("shop/web", all), IsSupersetOf({"app=9", "wiki_app=9", "api=1"}));
    EXPECT_THAT(names("shop/web", all), testing::Not(Contains("API=9")));
    EXPECT_THAT(names("shop/api", all), testing::Not(Contains("app=9"))) << "not in that network";
}

TEST(ServiceNames, OfAProjectAreNeverAliasesOfAnother) {
    auto all = table();
    all.projects[0].slots = {{.name = "0.api.shop", .aliases = {"shop-api-0"}}};
    NamedProject web{.name = "~web", .containers = {kNamed}};
    web.services = {{.name = "blog/x",
                     .aliases = {"Shop_api", "shop-api-0", "0.api.shop", "tasks.api",
                                 "api.shop.shoal.internal", "Wiki_App", "free"}},
                    {.name = "wiki/app"}};
    all.projects.insert(all.projects.begin(), web);
    auto foreign = names("shop/web", all);
    std::erase_if(foreign, [](const std::string& name) { return !name.ends_with("=9"); });
    EXPECT_THAT(foreign, ElementsAre("free=9", "blog_x=9", "wiki_app=9"));
}

TEST(ServiceNames, OfTheOnlyReplicaAndOfItsSlotAreItsOwnAddress) {
    auto all = table();
    all.projects[0].slots = {{.name = "0.api.shop", .aliases = {"shop-api-0", "shop_api_1"}},
                             {.name = "0.web.shop", .aliases = {"shop-web-0"}}};
    EXPECT_THAT(names("shop/api", all),
                IsSupersetOf({"api=1", "0.api.shop=7", "shop_api_1=7", "0.web.shop=2"}));
    all.projects[0].services[0].is_single = true;
    EXPECT_THAT(names("shop/api", all),
                IsSupersetOf({"api=7", "backend=7", "shop_api=7", "web=2"}));
    EXPECT_THAT(names("shop/web", all), Contains("api=1"));
}

TEST(ServiceNames, FromATemplateWinOverTheBuiltInNamesOfSlots) {
    auto all = table();
    all.projects[0].slots = {
        {.name = "0.api.shop", .aliases = {"shop-api-0", "shop_api_1", "shop-api-3", "shop-api-1"}},
        {.name = "1.api.shop", .aliases = {"shop-api-1", "shop_api_2", "shop-api-2"}},
        {.name = "2.api.shop", .aliases = {"shop-api-2", "shop_api_3", "shop-api-3"}}};
    const auto of_slot = [](const std::string& /*project*/, const std::string& name) {
        return network::Ipv4{static_cast<std::uint32_t>(name.front())};
    };
    const auto of_container = [](const placement::ContainerId&) { return network::Ipv4{7}; };
    std::vector<std::string> slots;
    for (const auto& one : host_names(all, kNamed, {of_slot, of_container}).services) {
        slots.push_back(one.name + "=" + static_cast<char>(one.address.value));
    }
    EXPECT_THAT(slots, IsSupersetOf({"shop-api-1=0", "shop-api-2=1", "shop-api-3=2", "shop-api-0=0",
                                     "shop_api_3=2"}));
}

TEST(ServiceNames, BelowTasksHaveEachReplicaThatRuns) {
    auto all = table();
    all.projects[0].services[0].replicas[1].own_address = 8;
    all.projects[0].services[0].staying[0].own_address = 9;
    const auto tasks = names_in(all, "shop/web").tasks;
    for (const auto* name : {"tasks.api", "tasks.shop_api", "tasks.main", "tasks.database"}) {
        EXPECT_THAT(tasks.at(name).addresses, ElementsAre("0.0.0.7", "0.0.0.8", "0.0.0.9")) << name;
    }
}

TEST(ServiceNames, WithRoundRobinHaveEachReplicaThatTakesConnections) {
    auto all = table();
    auto& api = all.projects[0].services[0];
    api.round_robin = true;
    EXPECT_THAT(names("shop/web", all), Contains("api=1")) << "as without the tunnel";
    api.replicas.pop_back();
    api.replicas[1].own_address = 8;
    api.staying[0].own_address = 9;
    const auto found = names_in(all, "shop/web");
    for (const auto* name : {"api", "shop_api", "main", "database"}) {
        EXPECT_THAT(found.tasks.at(name).addresses, ElementsAre("0.0.0.7", "0.0.0.8")) << name;
    }
    EXPECT_THAT(found.round_robin, SizeIs(5));
    EXPECT_THAT(names("shop/web", all), ElementsAre("web=2", "front=2", "shop_web=2"));
    api.replicas.clear();
    EXPECT_THAT(names("shop/web", all), Contains("api=1"));
}

TEST(ServiceNames, ThatTwoServicesShareLeadToBoth) {
    auto all = table();
    auto& web = all.projects[0].services[1];
    web.aliases = {"main"};
    web.replicas = {{.here = true, .container = kNamed}};
    EXPECT_THAT(names("shop/web", all), Contains("Main=3"));
    const auto shared = [&] { return projects_of(all, name_of).at(0).services.back(); };
    EXPECT_EQ(shared().name, "@main");
    EXPECT_THAT(shared().replicas, SizeIs(3));
    web.is_unhealthy = true;
    EXPECT_THAT(shared().replicas, SizeIs(2));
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

TEST(CallerNames, MoveToDnsOnlyForTheSameImageAndProject) {
    NamedProject shared{.name = "~shared", .containers = {kNamed}, .addresses = {1, 2, 3, 4}};
    shared.services = {
        {.name = "blog/web", .repository = "etcd", .addresses = {1}},
        {.name = "shop/db", .repository = "mariadb", .addresses = {2}},
        {.name = "shop/second", .aliases = {"Peer"}, .repository = "etcd", .addresses = {3}},
        {.name = "shop/web", .repository = "etcd", .addresses = {4}}};
    const ServiceTable all{{shared}};
    const LocalAddresses addresses{
        [](const std::string&, const std::string& service) {
            return network::Ipv4{static_cast<std::uint32_t>(service.size())};
        },
        [](const placement::ContainerId&) { return network::Ipv4{4}; }};
    auto found = host_names(all, kNamed, addresses);
    auto callers = caller_names(all, "shop/web", {});
    move_peers_to_dns(all, "shop/web", addresses, found, callers);
    EXPECT_THAT(callers, SizeIs(4));
    const auto& records = found.tasks.at("3.0.0.0.in-addr.arpa");
    EXPECT_THAT(records.more_names, ElementsAre("peer", "shop_second"));
    EXPECT_THAT(found.tasks.at(records.name).addresses, ElementsAre("0.0.0.3"));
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
