// A link of WireGuard: the kernel's, or that of wireguard-go where the kernel has none. The program
// `wg` speaks to both.
#pragma once

#include "node/network/netlink/links.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::network {

// Another node, which owns its subnet.
struct Peer {
    Subnet subnet{};
    std::string key{};       // public, in base64
    std::string address{};   // IPv4 or IPv6
    std::uint16_t port = 0;  // 0: it has no tunnel
    unsigned mtu = 0;        // of its way to the others
    bool dead = false;

    friend bool operator==(const Peer&, const Peer&) = default;
};

struct TunnelEnd {
    std::uint16_t port = 0;  // 0: no tunnel
    std::string secret_key{};
    std::string public_key{};
};

// wireguard-go runs until its link is removed, also without the agent.
[[nodiscard]] Result<Link> make_tunnel_link(Netlink& kernel, const std::string& name);

// The whole configuration. Where a peer is as it was `before`, the address that WireGuard has
// learnt for it stays.
[[nodiscard]] std::string tunnel_text(const TunnelEnd& own, const std::vector<Peer>& peers,
                                      const std::vector<Peer>& before);

// Sessions with peers that stay go on.
[[nodiscard]] Result<void> configure_tunnel(const std::string& name, const std::string& text);

}  // namespace shoal::network
