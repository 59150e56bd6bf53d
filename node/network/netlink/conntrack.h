// Forgetting flows the kernel still translates the old way.
//
// A translation is decided by the first packet of a flow and kept for as long as the flow lasts. A
// client that keeps sending datagrams to a published port would reach the address of a container
// that is gone for ever, or, having begun too early, nobody.
#pragma once

#include "node/network/rules/flows.h"
#include "node/network/rules/publication.h"

#include <cstddef>
#include <functional>
#include <vector>

namespace shoal::network {

// All flows that a container answers; returns how many there were.
// The kernel goes through its whole table: some 10 ms.
[[nodiscard]] Result<std::size_t> forget_flows_to(Ipv4 container);
// The same, and also the flows that it began.
[[nodiscard]] Result<std::size_t> forget_flows_to_and_from(Ipv4 container);

// Flows of datagrams to a published port at one of the host's own addresses; through
// traffic to the same port elsewhere is left alone. (A TCP connection decides anew each time.)
[[nodiscard]] Result<std::size_t> forget_datagrams_to(const Publication& port);

// Flows of datagrams to addresses of `services`, translated or not.
[[nodiscard]] Result<std::size_t> forget_datagrams_within(const Subnet& services);

// Connections and datagrams that are translated from an address of `services` or from a shared
// port, as far as `chosen`; returns them. Connections that are being closed are left alone.
[[nodiscard]] Result<std::vector<Flow>> forget_flows_within(
    const Subnet& services, const std::function<bool(const Flow&)>& chosen);

// The same, but only flows that nobody has answered.
[[nodiscard]] Result<std::vector<Flow>> unanswered_within(const Subnet& services);

// Flows from and to these subnets, translated or not; returns them.
[[nodiscard]] Result<std::vector<Flow>> forget_flows_of(const std::vector<Subnet>& subnets);

// Flows that are `chosen`, translated or not; returns them.
[[nodiscard]] Result<std::vector<Flow>> forget_flows(
    const std::function<bool(const Flow&)>& chosen);

// Lists the TCP connections that are established, translated or not.
[[nodiscard]] Result<std::vector<Flow>> established_connections();

// The kernel ends a flow that it masquerades when the flow takes another link. This replaces those
// that lead into `subnet` by equal ones that are tied to no link.
[[nodiscard]] Result<void> untie_from_bridge(const Subnet& subnet);

}  // namespace shoal::network
