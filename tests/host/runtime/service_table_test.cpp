// Who answers to which name: a pure function of what a node knows.
#include "node/runtime/service_index.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::host {
namespace {

using placement::Claim;
using placement::ClaimState;
using placement::ServedPort;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr NodeId kSelf{0, 100};
constexpr NodeId kAnn{0, 1};
constexpr NodeId kServer{0, 2};
const std::vector<ServedPort> kHttp{{{80, job::Protocol::Tcp}, 20'001}};

class Table : public testing::Test {
protected:
    Table() {
        view_.self = kSelf;
        for (const NodeId& node : {kAnn, kServer})
            stands(node, Standing::Alive);
        for (const char* job : {"shop/api", "shop/web", "other/api", "shopping/api", "api"})
            submit(job);
    }

    void submit(const std::string& job, job::Naming naming = {}) {
        job::Spec spec{.name = job, .naming = std::move(naming)};
        view_.see({.job = job, .gen = 1, .spec = std::move(spec)});
    }

    void stands(const NodeId& node, Standing standing) {
        view_.see(Instant{}, placement::PeerChanged{node, standing});
    }

    void claims(const NodeId& node, const std::string& job, ClaimState state,
                std::uint32_t slot = 0, std::vector<ServedPort> serves = kHttp) {
        const Claim claim{
            .slot = {job, slot}, .epoch = 1, .state = state, .serves = std::move(serves)};
        view_.see(placement::ClaimSeen{node, claim.slot, 1, claim});
    }

    [[nodiscard]] ServiceIndex index(const std::vector<placement::ContainerId>& promised) const {
        placement::Ledger ledger{{}, {}};
        for (const auto& id : promised) {
            ledger.add({id.slot, id.epoch});
        }
        ServiceIndex out;
        out.update({view_, ledger, {{kAnn, "192.0.2.1"}, {kServer, "192.0.2.2"}}});
        return out;
    }

    [[nodiscard]] ServiceTable table(const std::vector<placement::ContainerId>& promised) const {
        return index(promised).table();
    }

    // Shop/api, as a node that runs shop/web sees it.
    [[nodiscard]] NamedService api() const {
        return table({{{"shop/web", 0}, 1}}).projects.at(0).services.at(0);
    }

    [[nodiscard]] std::vector<ServedReplica> replicas() const { return api().replicas; }

    [[nodiscard]] std::vector<ServedReplica> staying() const { return api().staying; }

    static ServedReplica at(const std::string& address) {
        return {.address = address, .ports = kHttp};
    }

    placement::View view_;
};

TEST_F(Table, HasTheNetworksThatContainersHereAreIn) {
    submit("proxy/entry", {.aliases = {"front"}, .networks = {"web"}});
    submit("wiki/app", {.networks = {"web"}});
    submit("log/agent", {.networks = {"shop_default"}});
    claims(kAnn, "wiki/app", ClaimState::Healthy);
    const placement::ContainerId entry{{"proxy/entry", 0}, 1};
    const auto all = table({entry});
    ASSERT_THAT(all.projects, SizeIs(2));
    const auto& web = all.projects[0];
    EXPECT_EQ(web.name, "~web");
    EXPECT_THAT(web.containers, ElementsAre(entry));
    ASSERT_THAT(web.services, SizeIs(2));
    EXPECT_EQ(web.services[0].name, "proxy/entry");
    EXPECT_THAT(web.services[0].aliases, ElementsAre("entry", "front"));
    EXPECT_THAT(web.services[1].replicas, ElementsAre(at("192.0.2.1")));

    // Who names the network of a whole project is found there, and finds all of it.
    const auto shop = table({{{"shop/web", 0}, 1}});
    ASSERT_THAT(shop.projects, SizeIs(2));
    EXPECT_EQ(shop.projects[0].name, "~shop_default");
    ASSERT_THAT(shop.projects[0].services, SizeIs(3));
    EXPECT_EQ(shop.projects[0].services[0].name, "log/agent");
    EXPECT_THAT(table({{{"other/api", 0}, 1}}).projects, SizeIs(1)) << "it names none";
}

TEST_F(Table, HasTheProjectsThatRunHere) {
    const placement::ContainerId web{{"shop/web", 0}, 3};
    const auto all = table({web, {{"api", 0}, 1}});
    ASSERT_THAT(all.projects, SizeIs(1));
    const auto& shop = all.projects[0];
    EXPECT_EQ(shop.name, "shop");
    EXPECT_THAT(shop.containers, ElementsAre(web));
    ASSERT_THAT(shop.services, SizeIs(2)) << "not those of 'shopping'";
    EXPECT_EQ(shop.services[0].name, "api");
    EXPECT_EQ(shop.services[1].name, "web");
    EXPECT_THAT(all.members, ElementsAre("192.0.2.1", "192.0.2.2"));
    EXPECT_THAT(table({}).projects, IsEmpty());
}

TEST_F(Table, LeavesOutJobsThatAreDeleted) {
    view_.see({.job = "shop/api", .gen = 2, .spec = std::nullopt});
    const auto all = table({{{"shop/web", 0}, 1}});
    ASSERT_THAT(all.projects.at(0).services, SizeIs(1));
    EXPECT_EQ(all.projects[0].services[0].name, "web");
}

TEST_F(Table, SendsToReplicasThatAreHealthy) {
    claims(kAnn, "shop/api", ClaimState::Healthy);
    claims(kServer, "shop/api", ClaimState::Starting, 1);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1")));
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1"), at("192.0.2.2")));
    claims(kAnn, "shop/api", ClaimState::Unhealthy);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
}

TEST_F(Table, SendsToThoseThatRunWhereNoneIsHealthy) {
    claims(kAnn, "shop/api", ClaimState::Draining);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1")));
    claims(kServer, "shop/api", ClaimState::Starting, 1);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
    claims(kAnn, "shop/api", ClaimState::Unhealthy);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1"), at("192.0.2.2")));
    EXPECT_TRUE(api().is_unhealthy);
}

TEST_F(Table, HasTheNamesThatComposeGivesToContainers) {
    const auto slots = table({{{"shop/web", 0}, 1}}).projects.at(0).slots;
    EXPECT_THAT(slots.at(0).aliases, ElementsAre("shop-api-0", "shop_api_1", "shop-api-1"));
}

TEST_F(Table, NamesTheContainerOfAReplicaHere) {
    claims(kSelf, "shop/api", ClaimState::Healthy, 2, {});
    ASSERT_THAT(replicas(), SizeIs(1));
    EXPECT_TRUE(replicas()[0].here);
    EXPECT_EQ(replicas()[0].container, (placement::ContainerId{{"shop/api", 2}, 1}));
}

TEST_F(Table, LeavesOutWhatCannotBeReached) {
    claims(kAnn, "shop/api", ClaimState::Healthy, 0, {});
    claims({0, 77}, "shop/api", ClaimState::Healthy, 1);  // a node whose address nobody knows
    EXPECT_THAT(replicas(), IsEmpty());
}

TEST_F(Table, FallsBackToNodesThatDoNotAnswerWhereThereIsNoOther) {
    claims(kAnn, "shop/api", ClaimState::Healthy);
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    stands(kAnn, Standing::AgentDown);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
    stands(kServer, Standing::Unreachable);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1"), at("192.0.2.2")));
}

TEST_F(Table, SendsNothingNewToASuspectWhileThereIsAnother) {
    claims(kAnn, "shop/api", ClaimState::Healthy);
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    stands(kAnn, Standing::Suspect);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
    EXPECT_THAT(staying(), ElementsAre(at("192.0.2.1")));
    stands(kServer, Standing::Unreachable);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1"))) << "rather a suspect than nobody";
    EXPECT_THAT(staying(), ElementsAre(at("192.0.2.2")));
}

TEST_F(Table, SilenceAndAnOrderlyEndLeaveOpenWhatIsOpen) {
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    for (const auto state : {ClaimState::Starting, ClaimState::Unhealthy, ClaimState::Draining}) {
        claims(kAnn, "shop/api", state);
        EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
        EXPECT_THAT(staying(), ElementsAre(at("192.0.2.1")));
    }
    claims(kAnn, "shop/api", ClaimState::Healthy);
    for (const auto standing : {Standing::Suspect, Standing::Unreachable, Standing::AgentDown}) {
        stands(kAnn, standing);
        EXPECT_THAT(staying(), ElementsAre(at("192.0.2.1")));
    }
}

TEST_F(Table, NothingStaysWithAReplicaThatEnded) {
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    for (const auto state : {ClaimState::Backoff, ClaimState::Stopped, ClaimState::Failed}) {
        claims(kAnn, "shop/api", state);
        EXPECT_THAT(staying(), IsEmpty());
    }
    claims(kAnn, "shop/api", ClaimState::Healthy);
    stands(kAnn, Standing::Dead);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
    EXPECT_THAT(staying(), IsEmpty());
    stands(kServer, Standing::Dead);
    EXPECT_THAT(replicas(), IsEmpty()) << "who asks is refused at once";
}

TEST_F(Table, NothingStaysWithAReplicaWhoseSlotWasTakenOver) {
    claims(kAnn, "shop/api", ClaimState::Healthy);
    stands(kAnn, Standing::Unreachable);
    claims(kServer, "shop/api", ClaimState::Starting);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.1")));
    claims(kServer, "shop/api", ClaimState::Healthy);
    EXPECT_THAT(replicas(), ElementsAre(at("192.0.2.2")));
    EXPECT_THAT(staying(), IsEmpty());
}

TEST_F(Table, KnowsWhoseEndOthersMakeGood) {
    const placement::ContainerId here{{"shop/api", 2}, 1};
    const auto has_successors_now = [&] { return index({here}).has_successors(here); };
    claims(kSelf, "shop/api", ClaimState::Healthy, 2, {});
    EXPECT_FALSE(has_successors_now());
    claims(kAnn, "shop/api", ClaimState::Starting);
    EXPECT_FALSE(has_successors_now());
    claims(kAnn, "shop/api", ClaimState::Healthy);
    EXPECT_TRUE(has_successors_now());
    claims(kSelf, "shop/api", ClaimState::Draining, 2, {});
    EXPECT_FALSE(has_successors_now()) << "nobody is sent there any more";
}

TEST_F(Table, DatagramsStayWithASuspectAlone) {
    const ServedPort dns{{53, job::Protocol::Udp}, 20'002};
    claims(kServer, "shop/api", ClaimState::Healthy, 1);
    claims(kAnn, "shop/api", ClaimState::Healthy, 0, {dns});
    stands(kAnn, Standing::Suspect);
    EXPECT_THAT(staying(), SizeIs(1));
    stands(kAnn, Standing::Unreachable);
    EXPECT_THAT(staying(), IsEmpty());
}

TEST_F(Table, TellsAliasesToAllAndLinksToTheirOwn) {
    submit("shop/api", {{"backend"}, {}});
    submit("shop/web", {{}, {{"database", "shop/api"}, {"stranger", "other/api"}}});
    const auto shop = table({{{"shop/web", 0}, 1}, {{"shop/api", 0}, 1}}).projects.at(0);
    EXPECT_THAT(shop.services[0].aliases, ElementsAre("backend"));
    ASSERT_THAT(shop.links, SizeIs(1));
    EXPECT_THAT(shop.links.at("shop/web"), ElementsAre(testing::Pair("database", "api")));
}

TEST_F(Table, AReplicaOfAnotherJobSucceedsAtASharedServiceName) {
    const placement::ContainerId web{{"shop/web", 0}, 1};
    submit("shop/web", {.services = {{"front"}}});
    claims(kSelf, "shop/web", ClaimState::Healthy);
    claims(kAnn, "shop/api", ClaimState::Healthy);
    EXPECT_FALSE(index({web}).has_successors(web));
    submit("shop/api", {.services = {{"front"}}});
    EXPECT_TRUE(index({web}).has_successors(web));
}

}  // namespace
}  // namespace shoal::host
