#include "node/network/rules/flows.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::network {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

const Ipv4 kService = *parse_ipv4("10.199.8.2");
const Target kAnn{*parse_ipv4("192.0.2.1"), 20001};
const Target kBob{*parse_ipv4("192.0.2.2"), 20001};
const Target kLocalTarget{*parse_ipv4("10.210.4.3"), 0};

Translation sends_to(std::vector<Target> targets, std::set<Answerer> staying = {}) {
    Translation out{.address = kService, .staying = std::move(staying)};
    out.ports[{Protocol::Tcp, 80}] = targets;
    out.ports[{Protocol::Udp, 53}] = std::move(targets);
    return out;
}

Flow flow_to(const Target& answerer, bool answered = true, Protocol protocol = Protocol::Tcp) {
    const auto port = static_cast<std::uint16_t>(protocol == Protocol::Tcp ? 80 : 53);
    return {.id = 7,
            .from = {*parse_ipv4("10.210.4.2"), 40000},
            .to = {kService, port},
            .answerer = {protocol, answerer},
            .answered = answered};
}

TEST(Change, EndsFlowsToAReplicaThatEnded) {
    const Change change{{sends_to({kAnn, kBob})}, {sends_to({kBob})}};
    ASSERT_TRUE(change.ends_any());
    for (const auto protocol : {Protocol::Tcp, Protocol::Udp}) {
        EXPECT_TRUE(change.ends(flow_to(kAnn, true, protocol)));
        EXPECT_FALSE(change.ends(flow_to(kBob, true, protocol)));
    }
    auto of_another_service = flow_to(kAnn);
    of_another_service.to.address = *parse_ipv4("10.199.8.3");
    EXPECT_FALSE(change.ends(of_another_service));
}

TEST(Change, EndsDirectConnectionsToAReplicaThatNoServiceHas) {
    auto direct = flow_to(kAnn);
    direct.to = kAnn;
    const Change ended{{sends_to({kAnn, kBob})}, {sends_to({kBob})}};
    EXPECT_TRUE(ended.ends_direct(direct));
    EXPECT_FALSE(ended.ends_direct(flow_to(kAnn))) << "it is translated";
    for (auto other : {sends_to({kAnn}), sends_to({}, {{Protocol::Tcp, kAnn}})}) {
        other.address = *parse_ipv4("10.199.8.3");
        const Change renamed{{sends_to({kAnn, kBob}), other}, {sends_to({kBob}), other}};
        EXPECT_FALSE(renamed.ends_direct(direct));
    }
}

TEST(Change, LeavesWhatStaysOpenAndSendsOthersElsewhere) {
    const auto staying = sends_to({kBob}, {{Protocol::Tcp, kAnn}});
    const Change silent{{sends_to({kAnn, kBob})}, {staying}};
    EXPECT_FALSE(silent.ends(flow_to(kAnn)));
    EXPECT_TRUE(silent.ends(flow_to(kAnn, false))) << "nobody is connected yet";
    EXPECT_TRUE(silent.ends(flow_to(kAnn, true, Protocol::Udp))) << "only connections stay";
    const Change dead{{staying}, {sends_to({kBob})}};
    EXPECT_TRUE(dead.ends(flow_to(kAnn)));
    const Change back{{staying}, {sends_to({kAnn, kBob})}};
    EXPECT_FALSE(back.ends_any());
}

TEST(Change, KnowsReplicasHereByAnyPort) {
    Translation here{.address = kService, .any = {kLocalTarget}};
    const Change ended{{here}, {sends_to({kAnn})}};
    EXPECT_TRUE(ended.ends(flow_to({kLocalTarget.address, 8080})));
    const Change same{{sends_to({{kLocalTarget.address, 80}})}, {here}};
    EXPECT_FALSE(same.ends_any());
}

TEST(Change, OfAServiceThatIsNoMoreMovesDatagramsAlone) {
    const Change change{{sends_to({kAnn})}, {}};
    EXPECT_FALSE(change.ends(flow_to(kAnn)));
    EXPECT_TRUE(change.ends(flow_to(kAnn, true, Protocol::Udp)));
}

TEST(PassOver, LeavesSilentReplicasOutWhileThereIsAnother) {
    auto one = sends_to({kAnn, kBob});
    pass_over({kAnn}, one);
    EXPECT_THAT(one.ports.at({Protocol::Tcp, 80}), ElementsAre(kBob));
    EXPECT_THAT(one.ports.at({Protocol::Udp, 53}), SizeIs(2));
    EXPECT_THAT(one.staying, ElementsAre(Answerer{Protocol::Tcp, kAnn}));
    pass_over({kAnn, kBob}, one);
    EXPECT_THAT(one.ports.at({Protocol::Tcp, 80}), ElementsAre(kBob));
}

TEST(Silence, IsThatOfAReplicaWhichLetsOneConnectionWait) {
    Silence silence;
    EXPECT_FALSE(silence.look({flow_to(kAnn, false)}));
    EXPECT_TRUE(silence.look({flow_to(kAnn, false)}));
    EXPECT_THAT(silence.targets(), ElementsAre(kAnn));
    // The same flow, which its caller may have given up, does not hold against it for ever.
    int looks = 1;
    while (!silence.look({flow_to(kAnn, false)}) && looks < 1000)
        ++looks;
    EXPECT_LT(looks, 1000);
    EXPECT_THAT(silence.targets(), IsEmpty());
}

TEST(Silence, SkipsLooksOnlyWhileNoFlowIsNewOrWaiting) {
    Silence silence;
    EXPECT_FALSE(silence.may_skip_look(7));
    int skipped = 0;
    while (silence.may_skip_look(7) && skipped < 1000) {
        ++skipped;
    }
    EXPECT_EQ(skipped, 25);
    EXPECT_FALSE(silence.may_skip_look(std::nullopt));
    EXPECT_FALSE(silence.may_skip_look(std::nullopt));
    EXPECT_FALSE(silence.may_skip_look(8));
    (void)silence.look({flow_to(kAnn, false)});
    EXPECT_FALSE(silence.may_skip_look(8));
}

TEST(Silence, NeedsNoLookWhileTheHostForwardsNothing) {
    const auto statistics = [](int received, int forwarded) {
        return "Ip: Forwarding InReceives ForwDatagrams InDiscards\nIp: 1 " +
               std::to_string(received) + " " + std::to_string(forwarded) + " 0\nIcmp: InMsgs\n";
    };
    Silence silence;
    EXPECT_FALSE(silence.is_host_idle(statistics(10, 5)));
    EXPECT_TRUE(silence.is_host_idle(statistics(20, 5)));
    EXPECT_FALSE(silence.is_host_idle(statistics(20, 6)));
    EXPECT_FALSE(silence.is_host_idle(""));
    EXPECT_FALSE(silence.is_host_idle(""));
    EXPECT_FALSE(silence.is_host_idle(statistics(20, 6)));
    (void)silence.look({flow_to(kAnn, false)});
    EXPECT_FALSE(silence.is_host_idle(statistics(20, 6)));
}

TEST(Silence, IsNotThatOfManyWhoAreAnsweredInTime) {
    Silence silence;
    for (std::uint32_t id = 0; id < 50; ++id) {
        auto fresh = flow_to(kAnn, false);
        fresh.id = id;
        EXPECT_FALSE(silence.look({fresh}));
    }
    // Many senders of datagrams expect no answer.
    for (int looks = 0; looks < 10; ++looks)
        EXPECT_FALSE(silence.look({flow_to(kAnn, false, Protocol::Udp)}));
}

}  // namespace
}  // namespace shoal::network
