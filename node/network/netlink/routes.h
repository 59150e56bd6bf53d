// Routes and neighbours of one network namespace, by rtnetlink.
#pragma once

#include "node/network/netlink/netlink.h"
#include "node/network/rules/ipv4.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::network {

struct Route {
    Subnet destination{};
    int link = 0;  // of a route that is added, 0: the destination is unreachable
    std::uint32_t metric = 0;
    // Of what the host itself sends there. The kernel removes the route with that address.
    Ipv4 source{};

    friend auto operator<=>(const Route&, const Route&) = default;
};

// IPv4 routes of all tables.
[[nodiscard]] Result<std::vector<Route>> routes(Netlink& kernel);

// False: there is one to that destination with that metric already.
[[nodiscard]] Result<bool> add_route(Netlink& kernel, const Route& route);
[[nodiscard]] Result<void> remove_route(Netlink& kernel, const Route& route);
[[nodiscard]] Result<void> add_default_route(Netlink& kernel, Ipv4 gateway);
// Packets to `destination` are at most `mtu` bytes long, whatever the link allows.
[[nodiscard]] Result<void> add_route_with_mtu(Netlink& kernel, const Subnet& destination,
                                              Ipv4 gateway, unsigned mtu);

// For ever, so that nobody is asked by ARP.
[[nodiscard]] Result<void> set_neighbour(Netlink& kernel, int link, Ipv4 address,
                                         const std::string& hardware);

}  // namespace shoal::network
