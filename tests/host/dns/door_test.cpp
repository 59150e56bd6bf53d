// For which clients the name server forwards queries. The upstream server is a socket of the test.
#include "node/network/dns/door.h"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace shoal::host::dns {
namespace {

// Whether a query for example.org reaches the upstream server. Otherwise it must be refused.
bool is_forwarded_for(const char* client, bool restricted) {
    using asio::ip::udp;
    Desk desk;
    desk.known.domain = "shoal.internal";
    asio::io_context loop;
    udp::socket upstream{loop, udp::endpoint{asio::ip::address_v4::loopback(), 0}};
    const auto door = std::make_shared<Door>(
        loop, desk, Door::Sockets{udp::socket{loop}, asio::ip::tcp::acceptor{loop}},
        std::vector<udp::endpoint>(1, upstream.local_endpoint()));
    if (restricted) door->restrict_forwarding();
    const Bytes query{0,   1,   1,   0,   0,   1, 0,   0,   0,   0, 0, 0, 7, 'e', 'x',
                      'a', 'm', 'p', 'l', 'e', 3, 'o', 'r', 'g', 0, 0, 1, 0, 1};
    std::optional<Bytes> reply;
    door->answer(query, false, asio::ip::make_address(client),
                 [&reply](Bytes bytes) { reply = std::move(bytes); });
    if (reply) {
        EXPECT_EQ(*reply, failure(query, Failure::Refused)) << client;
        return false;
    }
    bool arrived = false;
    std::array<char, 512> buffer{};
    upstream.async_receive(asio::buffer(buffer), [&](const asio::error_code& error, std::size_t) {
        arrived = !error;
        loop.stop();
    });
    loop.run_for(std::chrono::seconds{30});
    EXPECT_TRUE(arrived) << client;
    return true;
}

TEST(DnsForwarding, CanBeRestrictedToPrivateClients) {
    for (const auto* client : {"127.0.0.1", "10.1.2.3", "172.31.0.1", "192.168.0.1", "100.64.0.1",
                               "::1", "fd12::1", "::ffff:10.0.0.1"}) {
        EXPECT_TRUE(is_forwarded_for(client, true)) << client;
    }
    for (const auto* client : {"192.0.2.1", "172.32.0.1", "2001:db8::1", "::ffff:192.0.2.1"}) {
        EXPECT_FALSE(is_forwarded_for(client, true)) << client;
        EXPECT_TRUE(is_forwarded_for(client, false)) << client;
    }
}

}  // namespace
}  // namespace shoal::host::dns
