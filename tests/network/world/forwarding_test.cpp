// A host with two networks, and who may pass between them.
//
//     neighbour 192.0.2.2 ---- 192.0.2.1 "host" 198.51.100.1 ---- far 198.51.100.2
#include "node/network/netlink/links.h"
#include "node/network/netlink/namespaces.h"
#include "node/network/rules/names.h"
#include "node/os/descriptor.h"
#include "tests/network/world/world.h"

#include <fcntl.h>

namespace shoal::network::tests {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::StartsWith;

const std::string kFar = "/run/far";
constexpr const char* kFarAddress = "198.51.100.2";

class Forwards : public World {
protected:
    void SetUp() override {
        World::SetUp();
        if (HasFatalFailure()) return;
        write_sysctl("net/ipv4/ip_forward", "0");
        ASSERT_TRUE(make_namespace(kFar));
        auto kernel = Netlink::routing();
        ASSERT_TRUE(kernel);
        const os::Descriptor far{::open(kFar.c_str(), O_RDONLY | O_CLOEXEC)};
        ASSERT_TRUE(make_veth(
            *kernel, {"second", "eth0", far.get(), hardware_address(ip(kFarAddress)), 1400}));
        run(kHost, "ip address add 198.51.100.1/24 dev second");
        run(kHost, "ip link set second up");
        run(kFar, "ip address add 198.51.100.2/24 dev eth0");
        run(kFar, "ip link set eth0 up");
        run(kFar, "ip route add default via 198.51.100.1");
        run(kNeighbour, "ip route add 198.51.100.0/24 via 192.0.2.1");
    }

    // A container is reached from one network and reaches the other, whatever becomes of the rest.
    static void expect_well(Network& network) {
        const auto web = attached(network, "web", {tcp("0.0.0.0", 8080, 80)});
        const Server server{web.namespace_path, "0.0.0.0", 80, "web"};
        const Server far{kFar, "0.0.0.0", 443, "far"};
        EXPECT_THAT(fetch(kNeighbour, kHostAddress, 8080), StartsWith("web"));
        EXPECT_THAT(fetch(web.namespace_path, kFarAddress, 443), StartsWith("far"));
        ASSERT_TRUE(network.detach("web"));
    }

    static bool passes() {
        const Server far{kFar, "0.0.0.0", 80, "far"};
        return reaches(kNeighbour, kFarAddress, 80);
    }
};

TEST_F(Forwards, ForContainersAloneWhereItWasOff) {
    auto network = opened(settings());
    EXPECT_THAT(network->notices(), ElementsAre(HasSubstr("--allow-forwarding")));
    expect_well(*network);
    EXPECT_FALSE(passes());
    // The next agent finds it on, and knows by whom.
    network.reset();
    network = opened(settings());
    EXPECT_THAT(network->notices(), IsEmpty());
    EXPECT_FALSE(passes());
    // It flushes all tables, as a restart of nftables does.
    nft("flush ruleset");
    EXPECT_THAT(network->watch().restored, Contains(StartsWith("chain FORWARD of ip filter")));
    EXPECT_FALSE(passes());
    expect_well(*network);
    EXPECT_THAT(network->watch().restored, IsEmpty());
}

TEST_F(Forwards, ForWhomRulesOfOthersAccept) {
    const auto network = opened(settings());
    // As Docker, libvirt or a VPN does for its own, whenever it comes.
    run(kHost, "iptables -A FORWARD -i uplink -o second -j ACCEPT");
    run(kHost, "iptables -A FORWARD -i second -j ACCEPT");
    EXPECT_TRUE(passes());
    // Who decides otherwise is not overruled.
    run(kHost, "iptables -F FORWARD");
    run(kHost, "iptables -P FORWARD ACCEPT");
    (void)network->watch();
    EXPECT_TRUE(passes());
    expect_well(*network);
}

TEST_F(Forwards, NotForDockersOwnTableAndSaysSo) {
    auto network = opened(settings());
    nft("table ip docker-bridges { chain filter-FORWARD { type filter hook forward priority 0; "
        "iifname uplink accept; iifname second accept; }; }");
    EXPECT_FALSE(passes());
    EXPECT_THAT(network->watch().noticed, ElementsAre(HasSubstr("nftables backend")));
    EXPECT_THAT(network->watch().noticed, IsEmpty());
    Settings open = settings();
    open.forward_for_all = true;
    network.reset();
    network = opened(open);
    EXPECT_THAT(network->notices(), IsEmpty());
    EXPECT_TRUE(passes());
}

TEST_F(Forwards, ForEverybodyWhereItWasOnBefore) {
    write_sysctl("net/ipv4/ip_forward", "1");
    const auto network = opened(settings());
    EXPECT_THAT(network->notices(), IsEmpty());
    EXPECT_THAT(run(kHost, "nft list ruleset"), Not(HasSubstr("table ip filter")));
    EXPECT_TRUE(passes());
    expect_well(*network);
}

TEST_F(Forwards, ForEverybodyWhereThatIsAllowed) {
    Settings open = settings();
    open.forward_for_all = true;
    auto network = opened(open);
    EXPECT_THAT(network->notices(), ElementsAre("net.ipv4.ip_forward was 0; it is 1 now"));
    EXPECT_TRUE(passes());
    // Changed with a restart, both ways.
    network.reset();
    network = opened(settings());
    EXPECT_FALSE(passes());
    network.reset();
    network = opened(open);
    EXPECT_TRUE(passes());
    expect_well(*network);
}

// What firewalld has: no policy, and a last rule.
TEST_F(Forwards, UnlessAChainRefusesTheRestWhichIsNamed) {
    nft("add table inet firewalld\n"
        "add chain inet firewalld filter_FORWARD { type filter hook forward priority 10; }\n"
        "add rule inet firewalld filter_FORWARD ct state established accept\n"
        "add rule inet firewalld filter_FORWARD counter reject with icmpx admin-prohibited\n"
        "add table inet site\n"
        "add chain inet site pass { type filter hook forward priority 0; }\n"
        "add rule inet site pass iifname \"wg0\" drop");
    const auto network = opened(settings());
    EXPECT_THAT(network->notices(),
                Contains(testing::AllOf(HasSubstr("inet firewalld filter_FORWARD"),
                                        HasSubstr("--add-interface=v7f3a91c2-+"))));
    EXPECT_THAT(network->notices(), Not(Contains(HasSubstr("inet site pass"))));
}

}  // namespace
}  // namespace shoal::network::tests
