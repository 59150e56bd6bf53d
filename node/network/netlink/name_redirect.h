// The nftables rules in a container's network namespace that redirect DNS queries to another port.
//
// They are written over netlink, because running `nft` would add a twentieth to the CPU time of
// each container start.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/ipv4.h"

#include <cstdint>

namespace shoal::network {

// Redirects UDP and TCP from port 53 of `server` to `port`, in the calling thread's namespace.
[[nodiscard]] Result<void> redirect_name_queries(Ipv4 server, std::uint16_t port);

}  // namespace shoal::network
