// Which node has which subnet for its containers, and which container has which address.
//
// Each node claims its subnet in its own log. Of claims that overlap the older one counts, and
// every node derives that from the same facts. Nothing is stopped for it: the loser has no
// tunnel until it has no containers, and then it takes another subnet.
#pragma once

#include "node/agent/virtual_addresses.h"
#include "node/base/fields.h"
#include "placement/model/view.h"
#include "store/store_view.h"
#include "store/types.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::agent {

// Without this fact, a node that returns to 0.5.0 would open other projects to all its jobs.
inline constexpr const char* kIsolatingFact = "net/isolating";

struct SubnetClaim {
    std::uint32_t base = 0;  // an IPv4 address as a number
    std::uint32_t prefix = 0;
    // One more than the highest that the node knew when it took the subnet. No clock decides.
    std::uint64_t rank = 0;
    std::string key{};       // of the node's tunnel: public, in base64
    std::uint16_t port = 0;  // of the tunnel; 0: the node has none
    std::uint32_t mtu = 0;   // of its way to the other nodes
    bool lacks_tunnel = false;  // The node cannot create its link.

    static constexpr std::size_t kReleasedFields = 6;  // see fields_in_use()

    [[nodiscard]] bool contains(std::uint32_t address) const;
    [[nodiscard]] bool overlaps(const SubnetClaim& other) const;
    friend bool operator==(const SubnetClaim&, const SubnetClaim&) = default;
};

auto fields(Is<SubnetClaim> auto& v) {
    return std::tie(v.base, v.prefix, v.rank, v.key, v.port, v.mtu, v.lacks_tunnel);
}

using SubnetClaims = std::map<NodeId, SubnetClaim>;
using ContainerAddresses = std::map<placement::ContainerId, std::uint32_t>;

// Nothing: the bytes are no claim that a node could make.
[[nodiscard]] std::optional<SubnetClaim> read_subnet_claim(ByteView bytes);

[[nodiscard]] SubnetClaims subnet_claims(store::StoreView store, const NodeId& self);

// The nodes whose claims count. That of a dead node counts only while no living one wants the
// subnet, so that callers are refused there; that of a node that left never does.
[[nodiscard]] std::set<NodeId> subnet_owners(const placement::View& view,
                                             const SubnetClaims& claims);

// True if this node shall take another subnet as soon as it has no containers.
[[nodiscard]] bool has_lost_subnet(const placement::View& view, const SubnetClaims& claims);

// What this node has to publish so that its log names this subnet and these addresses and no
// others; the rank is chosen here. To be asked only after the first sync.
[[nodiscard]] std::vector<store::Fact> network_facts(store::StoreView store, const NodeId& self,
                                                     SubnetClaim claim,
                                                     const ContainerAddresses& addresses,
                                                     const VirtualAddresses& services = {});

// What `node` says of its container; 0: nothing.
[[nodiscard]] std::uint32_t container_address(store::StoreView store, const NodeId& self,
                                              const NodeId& node, const placement::ContainerId& id);

}  // namespace shoal::agent
