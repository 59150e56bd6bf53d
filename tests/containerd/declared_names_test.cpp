// The names that jobs list in `services`, for the network and for one container.
#include "node/containerd/names/declared_names.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>

namespace shoal::host::ctrd {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::IsSupersetOf;
using testing::Key;
using testing::Not;
using testing::Pair;
using testing::SizeIs;

class DeclaredServices : public testing::Test {
protected:
    // Slot 0 is the asker, which is not ready. Slot 1 is ready on another node. Slot 2 is missing.
    void declare_headless() {
        shop().parts = {{{.name = "db", .ports = {{5432, 5432}}, .headless = true},
                         "ns",
                         {.name = "db", .replicas = {far_}},
                         {{"db-0", asker_.slot, "0.db.shop"},
                          {"db-1", {"shop/db", 1}, "1.db.shop", far_},
                          {"db-2", {"shop/db", 2}, "2.db.shop"}}}};
    }

    [[nodiscard]] NamedProject& shop() { return table_.projects.front(); }

    [[nodiscard]] HostNames found(const std::vector<network::Subnet>& detoured = {}) const {
        const auto of_service = [](const std::string& /*project*/, const std::string& name) {
            return network::Ipv4{name.find('#') != std::string::npos ? 1U
                                 : name == "1.db.shop"               ? 2U
                                                                     : 3U};
        };
        const auto of_container = [](const placement::ContainerId&) { return network::Ipv4{7}; };
        return host_names(table_, asker_, {of_service, of_container, detoured});
    }

    [[nodiscard]] static std::map<std::string, std::uint32_t> file_of(const HostNames& names) {
        std::map<std::string, std::uint32_t> out;
        for (const auto& one : names.services) {
            EXPECT_TRUE(out.emplace(one.name, one.address.value).second) << one.name;
        }
        return out;
    }

    placement::ContainerId asker_{{"shop/db", 0}, 1};
    ServedReplica far_{.address = "192.0.2.7", .own_address = 0x108};
    ServiceTable table_{
        {{"shop", {asker_}, {{.name = "db", .aliases = {"sql"}, .is_single = true}}}}};
};

TEST_F(DeclaredServices, TakePrecedenceOverJobsAndHaveLongForms) {
    const std::string long_name(63, 'a');
    shop().parts = {{{"db"}, "ns", {"db"}}, {{"sql"}, "", {"db"}}, {{long_name}, "ns", {"db"}}};
    EXPECT_THAT(file_of(found()),
                IsSupersetOf({Pair("db", 1), Pair("db.ns", 1), Pair("db.ns.svc", 1),
                              Pair("db.ns.svc.cluster.local", 1), Pair("sql", 1)}));
    EXPECT_THAT(file_of(found()), Contains(Key(long_name + ".ns.svc.cluster.local")));
    EXPECT_THAT(file_of(found()), Not(Contains(Key("sql.ns"))));
    EXPECT_THAT(found().reserved, Contains(".cluster.local"));
    shop().parts = {{{"db"}, "", {"db"}}};
    EXPECT_THAT(found().reserved, ElementsAre("db"));
}

TEST_F(DeclaredServices, OfOtherProjectsComeAfterTheNamesOfSiblings) {
    NamedProject network{.name = "~front", .containers = {asker_}};
    network.parts = {{{"db"}, "", {"wiki/db"}}, {{"wiki"}, "", {"wiki/db"}}};
    table_.projects.push_back(network);
    EXPECT_THAT(file_of(found()), IsSupersetOf({Pair("db", 7), Pair("wiki", 1)}));
}

TEST_F(DeclaredServices, JoinTheHealthyReplicasOfAllJobsWithTheirOwnTargets) {
    shop().parts = {{{"web", {{80, 8080}}}, "", {.name = "a", .replicas = {far_}}},
                    {{"web", {{80, 3000}}}, "", {.name = "b", .replicas = {far_}}},
                    {{"web"}, "", {.name = "c", .replicas = {far_}, .is_unhealthy = true}}};
    const auto web = projects_of(table_, [](const auto&) { return "c"; }).at(0).services.back();
    const network::Port http{network::Protocol::Tcp, 80};
    ASSERT_THAT(web.replicas, SizeIs(2));
    EXPECT_THAT(web.replicas[0].targets, ElementsAre(Pair(http, 8080)));
    EXPECT_THAT(web.replicas[1].targets, ElementsAre(Pair(http, 3000)));
    EXPECT_THAT(web.staying, SizeIs(1));
}

TEST_F(DeclaredServices, ThatAreHeadlessResolveToReplicas) {
    declare_headless();
    const auto names = found();
    const auto file = file_of(names);
    EXPECT_THAT(file, IsSupersetOf({Pair("db-0.db.ns.svc.cluster.local", 7), Pair("db-0.db", 7),
                                    Pair("db-1.db.ns", 0x108)}));
    EXPECT_FALSE(file.contains("db") || file.contains("db-2.db"));
    EXPECT_THAT(names.reserved, Contains("db-2.db"));
    EXPECT_THAT(names.tasks.at("db.ns").addresses, ElementsAre("0.0.1.8"));
    EXPECT_THAT(names.tasks.at("db").places,
                ElementsAre(catalog::PlaceRecord{5432, 1, "db-1.db.ns.svc.cluster.local", 5432}));
    shop().parts[0].service.replicas.clear();
    EXPECT_FALSE(found().tasks.contains("db") || file_of(found()).contains("db"));
}

TEST_F(DeclaredServices, ThatAreHeadlessUseTheAddressesOfSlotsWithoutTheTunnel) {
    declare_headless();
    const auto names = found({{{0x100}, 24}});
    EXPECT_THAT(file_of(names), Contains(Pair("db-1.db", 2)));
    EXPECT_THAT(names.tasks.at("db").addresses, ElementsAre("0.0.0.2"));
}

TEST_F(DeclaredServices, TasksOfAJobThatNeedsReadinessAreThoseThatAreReady) {
    shop().services[0].staying = {far_};
    EXPECT_THAT(found().tasks.at("tasks.db").addresses, SizeIs(1));
    shop().services[0].needs_readiness = true;
    EXPECT_THAT(found().tasks.at("tasks.db").addresses, SizeIs(0));
}

}  // namespace
}  // namespace shoal::host::ctrd
