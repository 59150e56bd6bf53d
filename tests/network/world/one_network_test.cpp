// Two nodes with a tunnel between them: the host and its neighbour.
#include "node/network/netlink/namespaces.h"
#include "node/network/port_probe.h"
#include "tests/network/world/world.h"

#include <chrono>
#include <future>

namespace shoal::network::tests {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

constexpr Port kShared{Protocol::Tcp, 8080};

TunnelEnd new_end() {
    const auto secret = run(kHost, "wg genkey").substr(0, 44);
    return {7374, secret, run(kHost, "wg pubkey", secret).substr(0, 44)};
}

void at_the_neighbour(const std::function<void()>& what) {
    ASSERT_TRUE(run_inside(kNeighbour, [&] {
        what();
        return Result<void>{};
    }));
}

class OneNetwork : public World {
protected:
    void SetUp() override {
        World::SetUp();
        if (HasFatalFailure()) return;
        own_ = settings();
        other_ = settings(0x11111111);
        own_.tunnel = new_end();
        other_.tunnel = new_end();
        own_.bridge_subnet = "10.192.1.0/24";
        other_.bridge_subnet = "10.192.2.0/24";
        near_ = opened(own_);
        web_ = attached(*near_, "web", {});
        stranger_ = attached(*near_, "stranger", {});
        at_the_neighbour([&] {
            far_ = opened(other_);
            api_ = attached(*far_, "api", {{{}, 20001, 80, Protocol::Tcp, true}});
        });
        around_ = {
            ip(kHostAddress),
            {{far_->bridge().subnet, other_.tunnel.public_key, kNeighbourAddress, 7374, 1400}}};
        serve();
    }

    void TearDown() override {
        EXPECT_TRUE(Network::clear(own_.node, own_.run_dir));
        EXPECT_EQ(run(kHost, "ip route show proto 115"), "");
        at_the_neighbour([&] { EXPECT_TRUE(Network::clear(other_.node, other_.run_dir)); });
    }

    [[nodiscard]] Service api() const {
        return {"api",
                {{"",
                  ip(kNeighbourAddress),
                  {{Protocol::Tcp, 80, 20001}},
                  api_.address,
                  0,
                  {},
                  needs_tunnel_}}};
    }

    void serve() {
        const auto served = near_->serve({{"shop", {"web"}, {api()}, {api_.address}}},
                                         {ip(kNeighbourAddress)}, around_);
        ASSERT_TRUE(served) << served.error().detail;
    }

    void serve_there(const std::vector<Peer>& peers) {
        at_the_neighbour([&] {
            EXPECT_TRUE(far_->serve({{"shop", {"api"}, {}, {web_.address}}}, {ip(kHostAddress)},
                                    {ip(kNeighbourAddress), peers}));
        });
    }

    [[nodiscard]] std::string detour() const {
        return near_->tunnel().detours.at(far_->bridge().subnet);
    }

    void open_tunnel() {
        serve_there({{near_->bridge().subnet, own_.tunnel.public_key, kHostAddress, 7374, 1400}});
        const auto end = std::chrono::steady_clock::now() + std::chrono::seconds{kPatienceSeconds};
        while (!detour().empty() && std::chrono::steady_clock::now() < end) {
            near_->look();
            std::this_thread::yield();
        }
        ASSERT_EQ(detour(), "");
    }

    [[nodiscard]] std::string by_name(std::uint16_t port) const {
        return fetch(web_.namespace_path, to_string(*near_->service_address("shop", "api")), port);
    }

    Settings own_;
    Settings other_;
    std::unique_ptr<Network> near_;
    std::unique_ptr<Network> far_;
    Attachment web_;
    Attachment stranger_;
    Attachment api_;
    Surroundings around_;
    bool needs_tunnel_ = false;
};

TEST_F(OneNetwork, GoesByPortsOfTheHostUntilTheTunnelAnswers) {
    const Server declared{api_.namespace_path, "0.0.0.0", 80, "api"};
    const Server other{api_.namespace_path, "0.0.0.0", 81, "more"};
    const Server host{kNeighbour, "0.0.0.0", 82, "host"};
    serve_there({});
    EXPECT_THAT(detour(), HasSubstr("open port 7374/udp"));
    EXPECT_EQ(by_name(80), "api for 192.0.2.1");
    EXPECT_EQ(by_name(81), "refused");
    open_tunnel();
    EXPECT_EQ(by_name(80), "api for 10.192.1.2");
    EXPECT_EQ(by_name(81), "more for 10.192.1.2");
    EXPECT_EQ(fetch(web_.namespace_path, "10.192.2.2", 81), "more for 10.192.1.2");
    EXPECT_EQ(fetch(kHost, "10.192.2.2", 81), "more for 10.192.1.1");
    EXPECT_EQ(fetch(kHost, "10.192.2.1", 82), "refused");
    EXPECT_FALSE(reaches(stranger_.namespace_path, "10.192.2.2", 81));
    EXPECT_THAT(run(kHost, "ip link show v7f3a91c2-wg"), HasSubstr("mtu 1320"));
    EXPECT_THAT(near_->watch().restored, IsEmpty());
    near_.reset();
    near_ = opened(own_);
    serve();
    EXPECT_EQ(by_name(81), "more for 10.192.1.2") << "a restart changes no way";
}

TEST_F(OneNetwork, WithoutPlainTextSendsNothingToFallbackPorts) {
    const Server server{api_.namespace_path, "0.0.0.0", 80, "api"};
    needs_tunnel_ = true;
    serve();
    serve_there({});
    EXPECT_FALSE(
        reaches(web_.namespace_path, to_string(*near_->service_address("shop", "api")), 80));
    open_tunnel();
    EXPECT_EQ(by_name(80), "api for 10.192.1.2");
    EXPECT_THAT(near_->watch().restored, IsEmpty());
}

TEST_F(OneNetwork, WithoutPlainTextClosesItsFallbackPorts) {
    const Server server{api_.namespace_path, "0.0.0.0", 80, "api"};
    serve_there({});
    EXPECT_THAT(fetch(kHost, kNeighbourAddress, 20001), StartsWith("api"));
    at_the_neighbour([&] {
        EXPECT_TRUE(
            far_->serve({{"shop", {"api"}}}, {ip(kHostAddress)},
                        {.self = ip(kNeighbourAddress), .tunnel_only = {ip(kHostAddress)}}));
    });
    EXPECT_FALSE(reaches(kHost, kNeighbourAddress, 20001));
}

TEST_F(OneNetwork, LeadsAListedFallbackPortIntoTheTunnel) {
    const Server server{api_.namespace_path, "0.0.0.0", 80, "api"};
    const Answerer listed{Protocol::Tcp, {ip(kNeighbourAddress), 20001}};
    around_.fallback = around_.fallback_by_project["shop"] = {listed};
    around_.tunnel_only = {ip(kNeighbourAddress)};
    around_.behind_fallback = {{listed, {api_.address, 80}}};
    serve();
    serve_there({});
    EXPECT_EQ(fetch(web_.namespace_path, kNeighbourAddress, 20001), "refused");
    open_tunnel();
    EXPECT_EQ(fetch(kHost, kNeighbourAddress, 20001), "api for 10.192.1.1");
    EXPECT_EQ(fetch(web_.namespace_path, kNeighbourAddress, 20001), "api for 10.192.1.1");
    EXPECT_FALSE(reaches(stranger_.namespace_path, kNeighbourAddress, 20001));
}

TEST_F(OneNetwork, SaysWhenOnlyPingsAreBlocked) {
    write_sysctl("net/ipv4/icmp_echo_ignore_all", "1", kNeighbour);
    serve_there({{near_->bridge().subnet, own_.tunnel.public_key, kHostAddress, 7374, 1400}});
    const auto end = std::chrono::steady_clock::now() + std::chrono::seconds{kPatienceSeconds};
    while (!detour().contains("no pings") && std::chrono::steady_clock::now() < end) {
        near_->look();
        std::this_thread::yield();
    }
    EXPECT_THAT(detour(), HasSubstr("no pings of 1320 bytes"));
}

TEST_F(OneNetwork, EndsConnectionsByAddressWhenTheirNodeIsDead) {
    const Mute mute{api_.namespace_path, 81};
    open_tunnel();
    auto waiting = std::async(std::launch::async,
                              [&] { return fetch(web_.namespace_path, "10.192.2.2", 81); });
    while (run(web_.namespace_path, "ss -Htn state established").empty()) {
        std::this_thread::yield();
    }
    around_.peers[0].dead = true;
    serve();
    EXPECT_NE(waiting.get(), "no answer");
    EXPECT_EQ(fetch(web_.namespace_path, "10.192.2.2", 81), "refused");
}

TEST_F(OneNetwork, EndsDirectAndOutsideConnectionsToAReplicaThatIsGivenUp) {
    const Mute mute{api_.namespace_path, 80};
    open_tunnel();
    around_.entrances = {{kShared, 80, false, api()}};
    serve();
    const auto wait = [](const std::string& space, const char* address, std::uint16_t port) {
        auto out = std::async(std::launch::async, [=] { return fetch(space, address, port); });
        while (run(space, "ss -Htn state established").empty()) {
            std::this_thread::yield();
        }
        return out;
    };
    auto direct = wait(web_.namespace_path, "10.192.2.2", 80);
    auto outside = wait(kNeighbour, kHostAddress, 8080);
    nft("table inet own { chain input { type filter hook input priority 0; policy drop; "
        "ct state established accept; }; }");
    around_.entrances = {{kShared, 80, false, {"api"}}};
    ASSERT_TRUE(near_->serve({{"shop", {"web"}, {{"api"}}}}, {ip(kNeighbourAddress)}, around_));
    EXPECT_EQ(direct.get(), "Software caused connection abort");
    EXPECT_EQ(outside.get(), "Connection reset by peer");
}

TEST_F(OneNetwork, AProbeFindsThePortsThatAFirewallCloses) {
    around_.entrances = {{kShared, 80, false, api()}, {{Protocol::Tcp, 8081}, 80, false, {"down"}}};
    around_.floating = {ip("192.0.2.50")};
    serve();
    PortProbe probe;
    const ProbedPorts ports{ip(kHostAddress), {80, 443}, {8080, 8081}};
    const auto closed_by = [&](const std::string& hook, const std::string& rules) {
        nft("add table inet own; delete table inet own; table inet own { chain own { "
            "type filter hook " +
            hook + " priority 0; policy drop; " + rules + " }; }");
        EXPECT_THAT(probe.closed_ports(ports).value(), IsEmpty()) << "once is not enough";
        return probe.closed_ports(ports).value();
    };
    EXPECT_THAT(closed_by("forward", ""), ElementsAre(8080));
    EXPECT_THAT(closed_by("forward", "ct status dnat accept;"), IsEmpty());
    EXPECT_THAT(closed_by("input", "tcp dport 443 accept; reject;"), ElementsAre(80));
    run(kHost, "ip link delete shoal-probe");
    EXPECT_FALSE(probe.closed_ports(ports));
    EXPECT_TRUE(probe.closed_ports(ports));
    run(kHost, "ip route delete 192.0.0.8");
    EXPECT_FALSE(probe.closed_ports(ports)) << "the ports are not to blame";
    around_.floating.clear();
    serve();
    EXPECT_EQ(run(kHost, "nft list ruleset").find("probe"), std::string::npos);
}

TEST_F(OneNetwork, AnswersAtASharedPortEitherWay) {
    const Server server{api_.namespace_path, "0.0.0.0", 80, "api"};
    run(kHost, "ip address add 192.0.2.9/32 dev lo");
    run(kHost, "ip address add 203.0.113.9/32 dev lo");
    run(kNeighbour, "ip route add 203.0.113.9 via 192.0.2.1");
    serve_there({});
    around_.entrances = {{kShared, 80, false, api()}};
    serve();
    EXPECT_EQ(fetch(kNeighbour, kHostAddress, 8080), "api for 192.0.2.1");
    open_tunnel();
    EXPECT_EQ(fetch(kNeighbour, kHostAddress, 8080), "api for 10.192.1.1");
    EXPECT_EQ(fetch(kHost, "127.0.0.1", 8080), "api for 10.192.1.1");
    EXPECT_EQ(fetch(stranger_.namespace_path, kHostAddress, 8080), "api for 10.192.1.1");
    EXPECT_EQ(fetch(kNeighbour, "192.0.2.9", 8080), "api for 10.192.1.1");
    EXPECT_EQ(fetch(kNeighbour, "203.0.113.9", 8080), "refused");
    around_.entrances[0].everywhere = true;
    serve();
    EXPECT_EQ(fetch(kNeighbour, "203.0.113.9", 8080), "api for 10.192.1.1");
}

TEST_F(OneNetwork, LeavesASharedPortToAProgramThatHasIt) {
    {
        const Server own{kHost, "0.0.0.0", 8080, "host"};
        around_.entrances = {{kShared, 80, true, api()}};
        serve();
        EXPECT_THAT(fetch(kNeighbour, kHostAddress, 8080), StartsWith("host"));
        EXPECT_THAT(near_->closed_entrances().at(kShared), HasSubstr("in use"));
        EXPECT_FALSE(near_->attach("replica", {{{}, 0, 80, Protocol::Tcp, true, 8080}}));
    }
    for (int watches = 0; watches < 5; ++watches) {
        EXPECT_TRUE(near_->closed_entrances().contains(kShared)) << "it may only restart";
        (void)near_->watch();
    }
    EXPECT_THAT(near_->closed_entrances(), IsEmpty());
}

TEST_F(OneNetwork, KeepsContainersFromWhatIsNotTheirs) {
    const Server server{api_.namespace_path, "0.0.0.0", 80, "api"};
    const Server sibling{web_.namespace_path, "0.0.0.0", 80, "web"};
    const Server outside{kNeighbour, "0.0.0.0", 90, "outside"};
    const Server host{kHost, "0.0.0.0", 90, "host"};
    serve_there({});
    EXPECT_EQ(fetch(stranger_.namespace_path, "10.192.1.2", 80), "refused");
    EXPECT_THAT(fetch(stranger_.namespace_path, kNeighbourAddress, 20001), StartsWith("api"));
    around_.internal = {"web"};
    around_.fallback = {{Protocol::Tcp, {ip(kNeighbourAddress), 20001}}};
    serve();
    EXPECT_FALSE(reaches(stranger_.namespace_path, kNeighbourAddress, 20001));
    EXPECT_EQ(fetch(web_.namespace_path, kNeighbourAddress, 90), "refused");
    EXPECT_EQ(fetch(web_.namespace_path, kHostAddress, 90), "refused");
    EXPECT_THAT(by_name(80), StartsWith("api"));
}

TEST_F(OneNetwork, RoutesNoSubnetThatTheHostUsesAndRestoresOthers) {
    run(kHost, "ip route del 10.192.2.0/24 dev v7f3a91c2-wg");
    EXPECT_THAT(run(kHost, "ip route show 10.192.2.0/24"), StartsWith("unreachable"));
    EXPECT_THAT(near_->watch().restored, Contains(HasSubstr("route into it was missing")));
    run(kHost, "ip route add 10.192.2.0/23 via 192.0.2.2");
    (void)near_->watch();
    EXPECT_THAT(detour(), HasSubstr("overlaps 10.192.2.0/23"));
    EXPECT_EQ(run(kHost, "ip route show 10.192.2.0/24"), "");
    EXPECT_EQ(near_->tunnel().kind, "idle");
}

}  // namespace
}  // namespace shoal::network::tests
