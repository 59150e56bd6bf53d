// What the table of services says of subnets, slots, networks and shared ports.
#include "node/runtime/service_index.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host {
namespace {

using placement::ClaimState;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId kNearNode{0, 1};
constexpr NodeId kFarNode{0, 2};
constexpr std::uint32_t kFarBase = 0x0ac00200;

class OneNetworkTable : public testing::Test {
protected:
    OneNetworkTable() {
        view_.self = kNearNode;
        view_.see(Instant{}, placement::PeerChanged{kFarNode, Standing::Alive});
        from_.addresses = {{kFarNode, "192.0.2.2"}};
        from_.subnets = {{kNearNode, {0x0ac00100, 24, 2}}, {kFarNode, {kFarBase, 24, 1}}};
        from_.address_of = [](const NodeId&, const placement::ContainerId& id) {
            return kFarBase + static_cast<std::uint32_t>(id.epoch);
        };
    }

    void submit(const job::Spec& spec) { view_.see({.job = spec.name, .gen = 1, .spec = spec}); }

    void publish(const std::string& name, std::uint16_t port, bool shared = true) {
        submit({.name = name,
                .container = {
                    .ports = {{.host_port = port, .container_port = 80, .shared = shared}}}});
    }

    void promise(const std::string& name) {
        promised_.push_back({{name, 0}, 1});
        const auto& spec = *view_.spec(name);
        const bool shares = !spec.container.ports.empty() && spec.container.ports[0].shared;
        ledger_.add({{name, 0}, 1, spec, 0, {shares ? std::uint16_t{20'009} : std::uint16_t{0}}});
    }

    // Its address ends with its epoch, and it is as old.
    void runs_there(const std::string& name, placement::Epoch epoch, ClaimState state,
                    bool on_trial = false) {
        const placement::Claim claim{.slot = {name, 0},
                                     .epoch = epoch,
                                     .state = state,
                                     .since = {static_cast<std::int64_t>(epoch)},
                                     .serves = {{{80}, 20'001}},
                                     .on_trial = on_trial};
        view_.see(placement::ClaimSeen{kFarNode, claim.slot, epoch, claim});
    }

    [[nodiscard]] ServiceTable table() {
        index_.update(from_);
        return index_.table();
    }

    placement::View view_;
    placement::Ledger ledger_{{}, {}};
    ServiceSources from_{.view = view_, .ledger = ledger_};
    ServiceIndex index_;
    std::vector<placement::ContainerId> promised_;
};

TEST_F(OneNetworkTable, BelievesAnAddressOnlyInASubnetThatItsNodeOwns) {
    submit({.name = "shop/db"});
    promise("shop/db");
    runs_there("shop/db", 5, ClaimState::Awarded);
    runs_there("shop/db", 999, ClaimState::Healthy);
    EXPECT_THAT(table().projects.at(0).addresses, ElementsAre(kFarBase + 5));
    EXPECT_THAT(table().peers, SizeIs(1));
    EXPECT_THAT(table().to_avoid, IsEmpty());
    from_.subnets[kNearNode].base = kFarBase;
    EXPECT_THAT(table().projects.at(0).addresses, IsEmpty());
    EXPECT_THAT(table().peers, IsEmpty());
    EXPECT_THAT(table().to_avoid, SizeIs(2));
}

TEST_F(OneNetworkTable, ASlotHasItsNameBeforeItIsHealthyAndLeadsToOneReplica) {
    submit({.name = "shop/db", .replicas = 2});
    promise("shop/db");
    runs_there("shop/db", 5, ClaimState::Starting);
    auto slots = table().projects.at(0).slots;
    ASSERT_THAT(slots, SizeIs(2));
    EXPECT_EQ(slots[0].name, "0.db.shop");
    EXPECT_THAT(slots[0].aliases, ElementsAre("shop-db-0", "shop_db_1", "shop-db-2"));
    EXPECT_EQ(slots[0].replicas.at(0).own_address, kFarBase + 5);
    EXPECT_THAT(slots[1].replicas, IsEmpty());
    runs_there("shop/db", 6, ClaimState::Healthy);
    slots = table().projects.at(0).slots;
    ASSERT_THAT(slots[0].replicas, SizeIs(1));
    EXPECT_EQ(slots[0].replicas[0].own_address, kFarBase + 6);
}

TEST_F(OneNetworkTable, AnIsolatedJobIsInItsNetworksAloneUntilItsContainerHasEnded) {
    submit({.name = "shop/web"});
    submit({.name = "shop/db",
            .naming = {.networks = {"shop_back"}, .isolated = true, .internal = true}});
    promise("shop/web");
    promise("shop/db");
    runs_there("shop/db", 5, ClaimState::Healthy);
    EXPECT_EQ(table().projects.at(0).name, "~shop_back");
    EXPECT_THAT(table().projects.at(1).services, SizeIs(1));
    EXPECT_THAT(table().projects.at(1).addresses, IsEmpty());
    view_.see(placement::JobChanged{.job = "shop/db", .gen = 2});
    EXPECT_THAT(table().projects.at(1).containers, ElementsAre(promised_[0]));
    EXPECT_THAT(table().internal, ElementsAre(promised_[1]));
}

TEST_F(OneNetworkTable, AReplicaOfADeletedJobKeepsItsAccessUntilItHasStopped) {
    submit({.name = "shop/web"});
    submit({.name = "shop/db", .naming = {.networks = {"shop_back"}, .isolated = true}});
    submit({.name = "shop/worker", .naming = {.networks = {"shop_back"}, .isolated = true}});
    promise("shop/web");
    promise("shop/db");
    runs_there("shop/worker", 5, ClaimState::Healthy);
    EXPECT_THAT(table().projects.at(0).services, SizeIs(2));
    view_.see(placement::JobChanged{.job = "shop/worker", .gen = 2});
    EXPECT_THAT(table().projects.at(0).services, SizeIs(1));
    runs_there("shop/worker", 5, ClaimState::Draining);
    EXPECT_THAT(table().projects.at(0).addresses, ElementsAre(kFarBase + 5));
    EXPECT_THAT(table().projects.at(1).addresses, IsEmpty());
    view_.see(placement::ClaimSeen{kFarNode, {"shop/worker", 0}, 5});
    EXPECT_THAT(table().projects.at(0).addresses, IsEmpty());
    EXPECT_THAT(index_.deleted_jobs(), IsEmpty());
}

TEST_F(OneNetworkTable, APortGoesToWhoIsHereThenToWhoHadItThenToTheOlder) {
    for (const char* name : {"a", "b", "c"}) {
        publish(name, 80);
    }
    runs_there("a", 6, ClaimState::Healthy);
    runs_there("b", 5, ClaimState::Healthy);
    EXPECT_EQ(table().shared.at(0).service.name, "b");
    EXPECT_FALSE(table().shared.at(0).everywhere);
    EXPECT_THAT(table().shared.at(1).why_not, HasSubstr("job b has"));
    runs_there("a", 4, ClaimState::Healthy);
    EXPECT_EQ(table().shared.at(0).service.name, "b") << "it had the port, though a is older";
    promise("c");
    EXPECT_EQ(table().shared.at(0).service.name, "c");
    EXPECT_TRUE(table().shared.at(0).everywhere);
}

TEST_F(OneNetworkTable, PortsOfSshAndOfOtherContainersAreLeftAlone) {
    publish("forge", 22);
    publish("web", 80);
    publish("old", 80, false);
    promise("old");
    EXPECT_THAT(table().shared.at(0).why_not, HasSubstr("SSH"));
    EXPECT_THAT(table().shared.at(1).why_not, HasSubstr("job old has"));
    promise("forge");
    EXPECT_EQ(table().shared.at(0).why_not, "");
}

TEST_F(OneNetworkTable, APortOfTheGatewayLeadsOnlyToAReplicaThatHasItHere) {
    ledger_.set_gateway({.ports = {80, 443}});
    publish("web", 80);
    EXPECT_THAT(table().shared.at(0).why_not, HasSubstr("the gateway"));
    promise("web");
    EXPECT_EQ(table().shared.at(0).why_not, "");
}

TEST_F(OneNetworkTable, AnUntriedVersionGetsNoConnectionsWhileItsPredecessorRuns) {
    publish("shop/web", 80);
    promise("shop/web");
    const placement::Claim successor{.slot = {"shop/web", 0},
                                     .epoch = 6,
                                     .template_gen = 2,
                                     .replaces = placement::Replaces{kFarNode, 5},
                                     .state = ClaimState::Starting,
                                     .serves = {{{80}, 20'002}}};
    view_.see(placement::ClaimSeen{kFarNode, successor.slot, 6, successor});
    const auto expect_only = [&](placement::Epoch epoch) {
        const auto is_it = testing::Field(&ServedReplica::own_address, kFarBase + epoch);
        EXPECT_THAT(table().projects.at(0).services.at(0).replicas, ElementsAre(is_it));
        EXPECT_THAT(table().shared.at(0).service.replicas, ElementsAre(is_it));
    };
    runs_there("shop/web", 5, ClaimState::Starting);  // Its agent has restarted.
    expect_only(5);
    runs_there("shop/web", 5, ClaimState::Stopped);
    expect_only(6);
}

TEST_F(OneNetworkTable, ASuccessorGetsThePortWhenItStands) {
    publish("web", 80);
    runs_there("web", 5, ClaimState::Healthy);
    runs_there("web", 6, ClaimState::Healthy, true);
    ASSERT_THAT(table().shared.at(0).service.replicas, SizeIs(1));
    EXPECT_EQ(table().shared.at(0).service.replicas[0].own_address, kFarBase + 5);
    runs_there("web", 6, ClaimState::Healthy);
    runs_there("web", 5, ClaimState::Draining);
    EXPECT_EQ(table().shared.at(0).service.replicas.at(0).own_address, kFarBase + 6);
    EXPECT_EQ(table().shared.at(0).service.staying.at(0).own_address, kFarBase + 5);
}

TEST_F(OneNetworkTable, AJobThatNeedsReadinessHasNoFallback) {
    job::Spec spec{.name = "shop/db", .naming = {.services = {{"sql"}}}};
    spec.container.ports = {{.host_port = 8080, .container_port = 80, .shared = true}};
    const auto counts = [&] {
        submit(spec);
        const auto all = table();
        const NamedProject& shop = all.projects.at(0);
        return std::vector{shop.services.at(0).replicas.size(),
                           shop.parts.at(0).service.replicas.size(),
                           all.shared.at(0).service.replicas.size()};
    };
    submit(spec);
    promise("shop/db");
    runs_there("shop/db", 5, ClaimState::Starting);
    spec.container.probes = {{job::ProbeType::Liveness}};
    EXPECT_THAT(counts(), ElementsAre(1, 1, 1));
    for (const auto type : {job::ProbeType::Readiness, job::ProbeType::Startup}) {
        spec.container.probes = {{type}};
        EXPECT_THAT(counts(), ElementsAre(0, 0, 0));
    }
    spec.container.probes.clear();
    spec.container.containers = {{"prepare", job::ContainerRole::Init}};
    EXPECT_THAT(counts(), ElementsAre(0, 0, 0));
    EXPECT_THAT(table().projects.at(0).parts.at(0).service.staying, SizeIs(1));
    runs_there("shop/db", 5, ClaimState::Healthy);
    EXPECT_THAT(counts(), ElementsAre(1, 1, 1));
}

TEST_F(OneNetworkTable, AHeadlessNameHasAHostForEachSlot) {
    job::Spec spec{.name = "shop/db", .replicas = 2};
    spec.container.templates = true;
    spec.container.process.hostname = "DB-{{.Task.Slot}}";
    spec.container.probes = {{job::ProbeType::Readiness}};
    spec.naming.services = {{.name = "db", .headless = true},
                            {.name = "peers", .headless = true, .publish_not_ready = true}};
    submit(spec);
    promise("shop/db");
    runs_there("shop/db", 5, ClaimState::Backoff);
    auto parts = table().projects.at(0).parts;
    ASSERT_THAT(parts.at(0).hosts, SizeIs(2));
    EXPECT_EQ(parts[0].hosts[1], (NamedHost{"db-2", {"shop/db", 1}, "1.db.shop"}));
    EXPECT_FALSE(parts[0].hosts[0].replica);
    EXPECT_EQ(parts.at(1).hosts.at(0).replica.value().own_address, kFarBase + 5);
    EXPECT_THAT(parts[1].service.replicas, SizeIs(1));
    runs_there("shop/db", 5, ClaimState::Healthy);
    EXPECT_TRUE(table().projects.at(0).parts.at(0).hosts.at(0).replica);
    runs_there("shop/db", 999, ClaimState::Awarded);
    EXPECT_THAT(table().projects.at(0).parts.at(1).service.replicas, SizeIs(1)) << "no address";
}

}  // namespace
}  // namespace shoal::host
