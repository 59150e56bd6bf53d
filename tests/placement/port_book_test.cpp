// Port ranges in the ledger, and chosen ports that give way to named ones.
#include "node/job/text.h"
#include "placement/rules/publishing.h"
#include "tests/placement/lone_executor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::placement {
namespace {

using testing::ElementsAre;

struct HostPorts : testing::Test {
    HostPorts() { (void)lone.starts(facts()); }

    static NodeFacts facts(bool routes = true) {
        auto out = facts_of("self");
        out.routes = routes;
        return out;
    }

    static job::Spec with_ports(const std::string& name, const std::vector<std::string>& ports,
                                job::Publish where = job::Publish::Usual) {
        auto spec = job(3, 1, name);
        spec.container.need = {10, 1U << 20U};
        spec.container.publish = where;
        for (const auto& text : ports) {
            spec.container.ports.push_back(job::parse_port(text).value());
        }
        share_ports(spec, nullptr, true);
        return spec;
    }

    // Empty if the node bids.
    std::string why_not(const job::Spec& spec) {
        const auto no = sent<NoBid>(lone.asked(request_for(spec)));
        return no.empty() ? "" : no[0].reasons.at(0).detail;
    }

    std::vector<std::uint16_t> ports_of(const ContainerId& id) {
        return lone.machine().ledger().all().at(id).host_ports;
    }

    LoneExecutor lone;
};

TEST_F(HostPorts, OfALargeRangeAreOneItemAndNotShared) {
    const auto pbx = with_ports("shop/pbx", {"5060:5060/udp", "10000-20000:10000-20000/udp"});
    const auto answer = lone.takes(pbx, {{0, 1, {}}});
    const ContainerId id{{pbx.name, 0}, 1};
    EXPECT_THAT(ports_of(id), ElementsAre(20'001, 10'000));
    const Claim claim = *last_said(answer, id)->claim;
    EXPECT_THAT(claim.host_ports, ElementsAre(5060, 10'000));
    EXPECT_THAT(claim.host_port_counts, ElementsAre(1, 10'001));
    EXPECT_THAT(single_served_ports(claim), ElementsAre(ServedPort{{5060, Protocol::Udp}, 20'001}));
    EXPECT_EQ(why_not(pbx), "host port 10000 is taken by shop/pbx.0");
    EXPECT_EQ(why_not(with_ports("b", {"20000:1/udp"})), "host port 20000 is taken by shop/pbx.0");
    EXPECT_EQ(why_not(with_ports("b", {"9999-10000:1-2/udp"})),
              "host port 10000 is taken by shop/pbx.0");
    EXPECT_EQ(why_not(with_ports("b", {"9999:1/udp", "10000-20000:10000-20000"})), "");
}

TEST_F(HostPorts, OfASmallRangeAreSharedWithinOneJob) {
    const auto web = with_ports("web", {"90-99:80-89"});
    EXPECT_THAT(ports_of(lone.runs(web, 0)), ElementsAre(20'000));
    EXPECT_THAT(ports_of(lone.runs(web, 1)), ElementsAre(20'010));
    EXPECT_EQ(why_not(with_ports("blog", {"99-100:1-2"})), "host port 99 is taken by web.0");
}

TEST_F(HostPorts, AreNotChosenForALargeExposedRange) {
    auto turn = with_ports("shop/turn", {"10000-20000/udp"});
    turn.container.ports[0].reach = PortReach::Exposed;
    for (const std::uint32_t index : {0U, 1U}) {
        EXPECT_THAT(ports_of(lone.runs(turn, index)), ElementsAre(0));
    }
}

TEST_F(HostPorts, OfAChosenRangeAreConsecutive) {
    (void)lone.runs(with_ports("one", {"26000:1"}, job::Publish::Host));
    EXPECT_EQ(why_not(with_ports("two", {"1-7000"})), "has no 7000 consecutive host ports free");
    EXPECT_THAT(ports_of(lone.runs(with_ports("two", {"1-6500"}))), ElementsAre(26'001));
}

TEST_F(HostPorts, ThatWereChosenGiveWayToASharedPortWithoutARestart) {
    const auto id = lone.runs(with_ports("one", {"18070:9000"}));
    const auto effects = lone.learns(with_ports("two", {"20000-20001:9000-9001"}));
    EXPECT_THAT(ports_of(id), ElementsAre(20'002));
    EXPECT_EQ(last_said(effects, id)->claim->serves.at(0).host_port, 20'002);
    EXPECT_TRUE(all<StopContainer>(effects).empty());
    (void)lone.synced(effects);
    EXPECT_THAT(LoneExecutor{lone.disk()}.machine().ledger().all().at(id).host_ports,
                ElementsAre(20'002));
}

TEST_F(HostPorts, ThatAJobSharesAreNotChosenUntilItIsDeleted) {
    const auto all_but_one = with_ports("big", {"1-12767"});
    (void)lone.learns(with_ports("two", {"20000-20001:1-2"}));
    EXPECT_EQ(why_not(all_but_one), "needs 12767 host ports, has 12766 free of 12768");
    (void)lone.learns_of_deletion("two");
    EXPECT_EQ(why_not(all_but_one), "");
}

TEST_F(HostPorts, ThatWereChosenGiveWayToAReplicaOnThisNode) {
    const auto id = lone.runs(with_ports("one", {"80", "53/udp"}));
    (void)lone.runs(with_ports("two", {"20000:9000"}, job::Publish::Host));
    EXPECT_THAT(ports_of(id), ElementsAre(20'002, 20'001));
    const auto pbx = lone.runs(with_ports("pbx", {"5060:5060/udp", "16384-32768:16384-32768/udp"}));
    EXPECT_THAT(ports_of(pbx), ElementsAre(61'000, 16'384));
    EXPECT_THAT(ports_of(id), ElementsAre(20'002, 61'001));
}

TEST_F(HostPorts, ThatWereChosenGiveWayToAChoiceOfPortsOnlyIfNoneIsFree) {
    const auto id = lone.runs(with_ports("one", {"80"}));
    const auto two = with_ports("two", {"20000-20001:80"});
    EXPECT_THAT(ports_of(lone.runs(two, 0)), ElementsAre(20'001));
    EXPECT_THAT(ports_of(lone.runs(two, 1)), ElementsAre(20'000));
    EXPECT_THAT(ports_of(id), ElementsAre(20'002));
}

TEST_F(HostPorts, GiveWayAfterACrashBeforeTheMoveWasWritten) {
    const auto id = lone.runs(with_ports("one", {"80"}));
    (void)lone.runs(with_ports("two", {"20000:9000"}, job::Publish::Host));
    LoneExecutor next{lone.disk()};
    const auto& ports = next.machine().ledger().all().at(id).host_ports;
    ASSERT_THAT(ports, ElementsAre(20'000));
    (void)next.starts(facts(), {{id}});
    EXPECT_THAT(ports, ElementsAre(20'001));
}

TEST_F(HostPorts, StayWhereAProgramListensOrNoOtherIsLeft) {
    auto one = with_ports("one", {"80"});
    one.container.process.host_network = true;
    Ledger ledger{{}, {20'000, 20'001}};
    (void)ledger.add({.slot = {"one", 0}, .epoch = 1, .spec = one});
    (void)ledger.add({.slot = {"two", 0}, .epoch = 1, .spec = with_ports("two", {"80"})});
    const auto against = [&](std::uint16_t port) {
        return ledger.lacking({}, {{.host_port = port, .container_port = 1}}, 1).at(0).detail;
    };
    EXPECT_EQ(against(20'001), "host port 20001 is taken by two.0");
    ledger.allow_port_moves(true);
    EXPECT_EQ(against(20'000), "host port 20000 is taken by one.0");
    EXPECT_EQ(against(20'001), "needs 1 host ports, has 0 free of 2");
}

}  // namespace
}  // namespace shoal::placement
