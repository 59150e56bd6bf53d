// What the machine of a floating address reads, and what it asks its host to do.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

// What the host has last found. The texts follow the node's name, and are empty if all is well.
struct AddressHost {
    bool is_settled = false;  // The node has received the cluster state.
    std::string advertised{};
    std::string obstacle{};                  // why it cannot have the address
    std::string gateway_fault{};             // why routes would not answer there
    std::set<std::uint16_t> closed_ports{};  // A firewall keeps clients from them.
    std::vector<MacAddress> macs{};
    bool is_configured = false;           // An agent has put the address on this host.
    bool is_configured_by_other = false;  // Another program has.
};

struct AddressEffect {
    enum class Kind : std::uint8_t {
        Configure,  // Add the address for `lifetime`, or for good if that is zero.
        Announce,   // The same, followed by an ARP announcement.
        Remove,
        Probe,
        Get,  // These two call the provider, and the host reports the result.
        Set,
        Publish,  // `state` replaces this node's fact.
    };

    Kind kind = Kind::Publish;
    Duration lifetime{};
    std::optional<AddressState> state{};
};

using AddressEffects = std::vector<AddressEffect>;

// An ARP packet whose sender has the address. Only a running agent repeats announcements.
struct ArpHeard {
    MacAddress sender = 0;
    bool is_announcement = false;
};

// The arguments of one step, for ArpHolder and ProviderHolder.
struct AddressStep {
    const std::string& name;
    const View& view;
    const FloatingAddress& address;
    const AddressHost& host;
    Instant now;
    AddressState& own;
    AddressEffects& out;

    // How many present candidates come before this node: fit ones first, then in rendezvous order.
    // `counts_holders` is false for the order in which they replace the holder.
    [[nodiscard]] std::uint32_t rank(bool counts_holders) const;
};

}  // namespace shoal::placement
