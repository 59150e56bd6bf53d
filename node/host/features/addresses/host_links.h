// The system calls for floating addresses. Those that use netlink can wait for a lock of the
// kernel, so the loop does not make them.
#pragma once

#include "node/network/netlink/links.h"
#include "placement/addresses/address_step.h"

#include <vector>

namespace shoal::host::addresses {

struct HostLinks {
    std::vector<network::Link> links{};
    std::vector<network::Address> addresses{};

    // The link whose subnet has the address. The error follows the name of this node.
    [[nodiscard]] Result<network::Link> link_for(network::Ipv4 address) const;
    // That of `link`, and those of all other links that may be on the same LAN.
    [[nodiscard]] std::vector<placement::MacAddress> macs(const network::Link& link,
                                                          network::Ipv4 address) const;
    [[nodiscard]] bool has(network::Ipv4 address, bool is_floating) const;
};

[[nodiscard]] Result<HostLinks> list_host_links();
[[nodiscard]] Result<void> add_floating(const network::Link& link, network::Ipv4 address,
                                        Duration lifetime);
// It never removes an address that another program has added.
[[nodiscard]] Result<void> remove_floating(network::Ipv4 address);

// The socket receives only the packets whose sender has the address.
[[nodiscard]] Result<os::Descriptor> open_arp_socket(int link, network::Ipv4 address);
void broadcast_arp(int socket, int link, ByteView packet);

}  // namespace shoal::host::addresses
