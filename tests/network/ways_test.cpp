// Which way a replica on another node is reached, and what a change of the way ends.
#include "node/network/netlink/wireguard.h"
#include "node/network/rules/flows.h"
#include "node/network/rules/soundings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace shoal::network {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr Subnet kOurs{{0x0ac00100}, 24};
constexpr Subnet kTheirs{{0x0ac00200}, 24};
constexpr Ipv4 kTheirHost{0xc0000207};
constexpr Port kOutside{Protocol::Tcp, 8080};

const Replica kThere{"",
                     kTheirHost,
                     {{Protocol::Tcp, 80, 20001}, {Protocol::Udp, 53, 20002}},
                     kTheirs.at(2)};
const Ways kByTunnel{{{"near", kOurs.at(2)}}, {kTheirs}};

TEST(Ways, TheTunnelReachesAnyPortAndTheHostThoseThatAreDeclared) {
    const auto direct = translation_of(Service{"api", {kThere}}, kByTunnel);
    EXPECT_THAT(direct.any, ElementsAre(Target{kTheirs.at(2), 0}));
    EXPECT_THAT(direct.ports, IsEmpty());
    const auto detour = translation_of(Service{"api", {kThere}}, {});
    EXPECT_THAT(detour.any, IsEmpty());
    EXPECT_THAT(detour.ports.at({Protocol::Tcp, 80}), ElementsAre(Target{kTheirHost, 20001}));
}

TEST(Ways, AnotherWayMovesDatagramsAndCutsNoConnection) {
    const auto direct = translation_of(Service{"api", {kThere}}, kByTunnel);
    const auto detour = translation_of(Service{"api", {kThere}}, {});
    const auto answered = [](Protocol protocol, Ipv4 address, std::uint16_t port) {
        return Flow{.answerer = {protocol, {address, port}}, .answered = true};
    };
    const Change closed{{direct}, {detour}};
    EXPECT_FALSE(closed.ends(answered(Protocol::Tcp, kTheirs.at(2), 80)));
    EXPECT_TRUE(closed.ends(answered(Protocol::Udp, kTheirs.at(2), 53)));
    const Change opened{{detour}, {direct}};
    EXPECT_FALSE(opened.ends(answered(Protocol::Tcp, kTheirHost, 20001)));
    EXPECT_TRUE(opened.ends(answered(Protocol::Udp, kTheirHost, 20002)));
    const Change ended{{direct}, {Translation{}}};
    EXPECT_TRUE(ended.ends(answered(Protocol::Tcp, kTheirHost, 20001)));
}

TEST(Ways, AnEntranceLeadsToAReplicaHereUnlessThatIsSilent) {
    const std::vector<Entrance> all{{kOutside, 80, true, {"web", {kThere, {"near"}}}}};
    const auto targets = [&](const std::set<Target>& silent) {
        auto one = translation_of(all, kByTunnel);
        pass_over(silent, one);
        prefer({kOurs}, one);
        return one.ports.at(kOutside);
    };
    EXPECT_THAT(targets({}), ElementsAre(Target{kOurs.at(2), 80}));
    EXPECT_THAT(targets({{kOurs.at(2), 80}}), ElementsAre(Target{kTheirs.at(2), 80}));
}

TEST(Ways, AnEntranceKeepsACanaryOnAnotherNode) {
    Replica canary = kThere;
    canary.address = kTheirs.at(3);
    canary.canary_weight = 10;
    const std::vector<Entrance> all{{kOutside, 80, true, {"web", {kThere, canary, {"near"}}}}};
    auto one = translation_of(all, kByTunnel);
    prefer({kOurs}, one);
    const auto& targets = one.ports.at(kOutside);
    ASSERT_THAT(targets, ElementsAre(Target{kTheirs.at(3), 80}, Target{kOurs.at(2), 80}));
    EXPECT_EQ(targets.front().canary_weight, 10U);
}

TEST(Ways, AReplicaKeepsItsConnectionsWhenItsTurnAtAnEntranceComes) {
    const auto with = [](const Service& service) {
        return translation_of(std::vector<Entrance>{{kOutside, 80, true, service}}, kByTunnel);
    };
    const Change change{{with({"web", {kThere}, {{"near"}}})}, {with({"web", {kThere, {"near"}}})}};
    EXPECT_FALSE(change.ends_any());
}

TEST(Ways, ASilentReplicaIsPassedOverAtAllItsPorts) {
    auto one = translation_of(Service{"api", {kThere, {"near"}}}, kByTunnel);
    pass_over({{kTheirs.at(2), 80}}, one);
    EXPECT_THAT(one.any, ElementsAre(Target{kOurs.at(2), 0}));
}

TEST(Ways, AListedPortLeadsToTheTargetOfEachReplica) {
    constexpr Port kDnsPort{Protocol::Udp, 5353};
    Replica there = kThere;
    there.targets = {{kOutside, 80}, {kDnsPort, 53}};
    const Service web{"web", {there, {.container = "near", .targets = {{kOutside, 3000}}}}};
    const auto direct = translation_of(web, kByTunnel);
    const Target near{kOurs.at(2), 3000};
    EXPECT_THAT(direct.ports.at(kOutside), ElementsAre(Target{kTheirs.at(2), 80}, near));
    EXPECT_THAT(direct.ports.at(kDnsPort), ElementsAre(Target{kTheirs.at(2), 53}));
    EXPECT_THAT(direct.any, ElementsAre(Target{kTheirs.at(2), 0}, Target{kOurs.at(2), 0}));
    auto detour = translation_of(web, {kByTunnel.here});
    EXPECT_THAT(detour.ports.at(kOutside), ElementsAre(Target{kTheirHost, 20001}, near));
    EXPECT_THAT(detour.ports.at(kDnsPort), ElementsAre(Target{kTheirHost, 20002}));
    pass_over({{kTheirHost, 20001}}, detour);
    EXPECT_THAT(detour.ports.at(kOutside), ElementsAre(near));
    there.needs_tunnel = true;
    EXPECT_THAT(translation_of(Service{"web", {there}}, {}).ports, IsEmpty());

    const Flow flow{.answerer = {Protocol::Tcp, near}, .answered = true};
    EXPECT_TRUE((Change{{direct}, {translation_of({"web", {there}}, kByTunnel)}}.ends(flow)));
    const auto stays = translation_of({"web", {there}, {web.replicas.back()}}, kByTunnel);
    EXPECT_FALSE((Change{{direct}, {stays}}.ends(flow)));
}

TEST(Ways, AListedPortIsNotTheSamePortOfAReplicaUnlessThatListsNone) {
    constexpr Port kHttpPort{Protocol::Tcp, 80};
    Replica there = kThere;
    there.targets = {{kHttpPort, 8080}};
    EXPECT_FALSE(translation_of(Service{"web", {there}}, {}).ports.contains(kHttpPort));
    EXPECT_THAT(translation_of(Service{"web", {there, {"near"}}}, kByTunnel).ports.at(kHttpPort),
                ElementsAre(Target{kTheirs.at(2), 8080}, Target{kOurs.at(2), 80}));
}

TEST(Ways, WithoutPlainTextASilentTunnelIsTheLastResort) {
    Replica there = kThere;
    there.needs_tunnel = true;
    const Ways silent{.here = kByTunnel.here, .routed = {kTheirs}};
    const auto alone = translation_of(Service{"api", {there}}, silent);
    EXPECT_THAT(alone.ports, IsEmpty());
    EXPECT_THAT(alone.any, ElementsAre(Target{kTheirs.at(2), 0}));
    EXPECT_THAT(translation_of(Service{"api", {there, {"near"}}}, silent).any,
                ElementsAre(Target{kOurs.at(2), 0}));
}

TEST(Ways, WithoutATunnelASharedPortLeadsToThePublishedPortOfTheReplicasNode) {
    Replica there = kThere;
    there.needs_tunnel = true;
    const std::vector<Entrance> entrances{{kOutside, 80, false, {"web", {there}}}};
    const Target published{kTheirHost, 8080};
    EXPECT_THAT(translation_of(entrances, {.routed = {kTheirs}}).ports.at(kOutside),
                ElementsAre(published));
    const auto tunnelled = translation_of(entrances, kByTunnel);
    EXPECT_THAT(tunnelled.ports.at(kOutside), ElementsAre(Target{kTheirs.at(2), 80}));
    EXPECT_TRUE(tunnelled.staying.contains({Protocol::Tcp, published}));
}

TEST(Soundings, TellBlockedPingsFromAClosedPort) {
    Soundings soundings;
    soundings.watch({kOurs, kTheirs}, {});
    for (int round = 0; round < 100; ++round) {
        (void)soundings.round({}, {kTheirs.gateway()});
    }
    EXPECT_THAT(soundings.reached(), IsEmpty());
    EXPECT_THAT(soundings.ignoring_pings(), ElementsAre(kTheirs));
    for (int round = 0; round < 100; ++round) {
        (void)soundings.round({});
    }
    EXPECT_THAT(soundings.ignoring_pings(), IsEmpty());
}

TEST(Soundings, OneAnswerOpensTheWayAndOnlyLongSilenceClosesIt) {
    Soundings soundings;
    soundings.watch({kTheirs}, {});
    EXPECT_THAT(soundings.round({}), ElementsAre(kTheirs.gateway()));
    EXPECT_THAT(soundings.reached(), IsEmpty());
    (void)soundings.round({kTheirs.gateway()});
    std::size_t asked = 0;
    for (int round = 0; round < 100 && !soundings.reached().empty(); ++round) {
        asked += soundings.round({}).size();
    }
    EXPECT_EQ(asked, 9U);
}

TEST(Soundings, GoOnAfterARestartAsTheyWere) {
    Soundings soundings;
    soundings.watch({kOurs, kTheirs}, {kTheirs});
    EXPECT_THAT(soundings.reached(), ElementsAre(kTheirs));
}

TEST(Soundings, GiveEachOfAThousandItsTurn) {
    std::vector<Subnet> all;
    for (std::uint32_t i = 0; i < 1000; ++i) {
        all.push_back({kOurs.at(i * 256), 24});
    }
    Soundings soundings;
    soundings.watch(all, {});
    std::vector<Ipv4> asked;
    for (int round = 0; round < 40; ++round) {
        asked = soundings.round({asked.begin(), asked.end()});
        EXPECT_LE(asked.size(), 32U);
    }
    EXPECT_EQ(soundings.reached(), all);
}

TEST(TunnelText, NamesAnEndpointWhenItsFactChangesAndOnlyIfItIsAnAddress) {
    const TunnelEnd own{7374, "secret"};
    const auto at = [](const char* address) {
        return std::vector<Peer>{{kTheirs, "key", address, 7374}};
    };
    EXPECT_THAT(tunnel_text(own, at("192.0.2.7"), {}), HasSubstr("Endpoint = 192.0.2.7:7374\n"));
    EXPECT_THAT(tunnel_text(own, at("192.0.2.7"), at("192.0.2.7")), Not(HasSubstr("Endpoint")));
    EXPECT_THAT(tunnel_text(own, at("2001:db8::7"), at("192.0.2.7")),
                HasSubstr("[2001:db8::7]:7374"));
    EXPECT_THAT(tunnel_text(own, at("x\nAllowedIPs = 0.0.0.0/0"), {}), Not(HasSubstr("0.0.0.0")));
}

}  // namespace
}  // namespace shoal::network
