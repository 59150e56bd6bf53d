// Containers that shoal 0.1.0 has put on the bridge go on, on routes.
#include "node/network/netlink/files.h"
#include "node/network/netlink/namespaces.h"
#include "node/os/descriptor.h"
#include "tests/network/world/world.h"

#include <arpa/inet.h>
#include <sys/socket.h>

namespace shoal::network::tests {
namespace {

// Listens at `address`, or connects there.
os::Descriptor socket_in(const std::string& space, const char* address, bool listens) {
    os::Descriptor out;
    EXPECT_TRUE(run_inside(space, [&] {
        out = os::Descriptor{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
        return Result<void>{};
    }));
    const timeval patience{kPatienceSeconds, 0};
    EXPECT_EQ(::setsockopt(out.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience), 0);
    const sockaddr_in at{AF_INET, htons(80), {htonl(ip(address).value)}, {}};
    const auto* where = reinterpret_cast<const sockaddr*>(&at);
    EXPECT_TRUE(listens ? ::bind(out.get(), where, sizeof at) == 0 && ::listen(out.get(), 8) == 0
                        : ::connect(out.get(), where, sizeof at) == 0);
    return out;
}

bool arrives(const os::Descriptor& from, const os::Descriptor& to) {
    char byte = 'x';
    return ::send(from.get(), &byte, 1, MSG_NOSIGNAL) == 1 && ::recv(to.get(), &byte, 1, 0) == 1;
}

void put_on_the_bridge(const Attachment& one, const std::string& link) {
    const auto address = to_string(one.address);
    run(kHost, "ip route del " + address);
    run(kHost, "ip link set " + link + " address 02:00:00:00:00:0" + link.back() +
                   " master shoal-7f3a91c2");
    run(one.namespace_path, "ip address flush dev eth0");
    run(one.namespace_path, "ip address add " + address + "/24 dev eth0");
    run(one.namespace_path, "ip route replace default via 10.192.1.1");
}

using Upgrade = World;

TEST_F(Upgrade, MovesContainersOffTheBridgeWithTheirConnections) {
    auto wish = settings();
    wish.bridge_subnet = "10.192.1.0/24";
    auto network = opened(wish);
    const auto app = attached(*network, "app", {});
    const auto db = attached(*network, "db", {});
    network.reset();
    put_on_the_bridge(app, "v7f3a91c2-0002");
    put_on_the_bridge(db, "v7f3a91c2-0003");
    ASSERT_TRUE(replace_file(wish.run_dir + "/services.json",
                             R"({"addresses": [["shop", "db", "10.208.0.2"]], "members": []})"));
    nft(R"(flush ruleset
        table ip shoal_7f3a91c2 {
          chain prerouting { type nat hook prerouting priority -100; ip daddr 10.208.0.2 dnat to 10.192.1.3; }
          chain postrouting { type nat hook postrouting priority 100; ct status dnat masquerade; }
        }
    )");
    const auto server = socket_in(db.namespace_path, "0.0.0.0", true);
    std::vector<std::pair<os::Descriptor, os::Descriptor>> connections;
    for (const char* address : {"10.208.0.2", "10.192.1.3"}) {
        auto caller = socket_in(app.namespace_path, address, false);
        connections.emplace_back(std::move(caller), ::accept(server.get(), nullptr, nullptr));
    }
    network = opened(wish);
    ASSERT_TRUE(network->serve({{"shop", {"app", "db"}, {{"db", {{"db"}}}}}}, {}));
    EXPECT_EQ(run(kHost, "ip link show master shoal-7f3a91c2"), "");
    for (const auto& [caller, answerer] : connections) {
        EXPECT_TRUE(arrives(caller, answerer) && arrives(answerer, caller));
    }
    const Server fresh{db.namespace_path, "0.0.0.0", 81, "db"};
    EXPECT_EQ(fetch(app.namespace_path, "10.208.0.2", 81), "db for 10.192.1.2");
    EXPECT_THAT(network->watch().restored, testing::IsEmpty());
}

}  // namespace
}  // namespace shoal::network::tests
