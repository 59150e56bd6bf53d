// The records of floating addresses (addresses/README.md). Under the key "address/NAME", the shared
// map has the settings of an address, and the log of each node has that node's state.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/time.h"
#include "placement/model/job_words.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

inline constexpr std::string_view kAddressPrefix = "address/";
inline constexpr std::size_t kAddressesMax = 16;

using MacAddress = std::uint64_t;

struct AddressSpec {
    std::vector<Constraint> constraints{};
    std::string provider{};
    bool unwitnessed = false;  // A node may call the provider without a majority.
    bool external = false;     // Another program, such as keepalived, moves the address.
    friend bool operator==(const AddressSpec&, const AddressSpec&) = default;

    [[nodiscard]] bool uses_arp() const { return provider.empty() && !external; }
};

auto fields(Is<AddressSpec> auto& v) {
    return std::tie(v.constraints, v.provider, v.unwitnessed, v.external);
}

struct AddressState {
    static constexpr std::size_t kReleasedFields = 12;  // see fields_in_use()
    bool candidate = false;
    bool fit = false;       // It is a candidate that can take the address and serve clients.
    std::string problem{};  // why it is not fit or fails clients; it follows the node's name
    bool holds = false;
    WallTime since{};       // when it began to hold the address
    bool yields = false;    // A fit candidate should take the address from it.
    std::string foreign{};  // who else uses the address
    // With ARP:
    std::vector<MacAddress> macs{};  // It announces with the first, and may answer with any.
    bool answered = false;           // It hears another host that has the address.
    bool requested = false;          // It has just taken the address at an operator's request.
    // With a provider:
    std::string target{};     // what the provider calls this node
    std::string points_to{};  // the target that the provider has last reported to it
    // Nodes of 0.4.0 skip these:
    std::vector<std::uint16_t> closed_ports{};  // sorted; its firewall keeps clients from them
    bool fails_clients = false;                 // The problem is these ports, or a hung gateway.
    friend bool operator==(const AddressState&, const AddressState&) = default;
};

auto fields(Is<AddressState> auto& v) {
    return std::tie(v.candidate, v.fit, v.problem, v.holds, v.since, v.yields, v.foreign, v.macs,
                    v.answered, v.requested, v.target, v.points_to, v.closed_ports,
                    v.fails_clients);
}

struct FloatingAddress {
    std::optional<AddressSpec> spec{};  // empty if the address is removed or has not arrived yet
    std::map<NodeId, AddressState> nodes{};
};

using FloatingAddresses = std::map<std::string, FloatingAddress>;

// An input: the state of a node, or the settings if the node is zero. No value means a removal.
struct AddressSeen {
    std::string name{};
    NodeId node{};
    std::optional<Blob> value{};
};

auto fields(Is<AddressSeen> auto& v) {
    return std::tie(v.name, v.node, v.value);
}

// A value that does not decode counts as a removal.
void see_address(FloatingAddresses& all, const AddressSeen& seen);

[[nodiscard]] Bytes encode_address(const AddressSpec& spec);
[[nodiscard]] Bytes encode_address(const AddressState& state);

}  // namespace shoal::placement
