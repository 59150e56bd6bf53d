// ARP packets for IPv4 over Ethernet, without their Ethernet header (RFC 826, RFC 5227).
#pragma once

#include "node/network/rules/ipv4.h"
#include "placement/addresses/address_step.h"

#include <optional>

namespace shoal::host::addresses {

inline constexpr std::size_t kArpBytes = 28;
inline constexpr std::size_t kArpSenderIpAt = 14;

// In a probe, the sender has no IP address. In an announcement, it has that of the target.
[[nodiscard]] Bytes arp_request(placement::MacAddress mac, network::Ipv4 sender,
                                network::Ipv4 target);

// Returns nothing unless this is a packet whose sender has the address.
[[nodiscard]] std::optional<placement::ArpHeard> read_arp(ByteView packet, network::Ipv4 address);

}  // namespace shoal::host::addresses
