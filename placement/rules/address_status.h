// What follows from the states that the nodes publish about a floating address.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

struct AddressStatus {
    // It may be absent, because a host keeps the address for a while without its agent.
    std::optional<NodeId> holder{};
    std::vector<NodeId> holders{};  // the present nodes that have the address
    std::vector<NodeId> fit{};      // the present nodes that can take it and serve clients
    std::string foreign{};          // who else uses the address
    // It has one holder, all present nodes have reported, and all candidates on the LAN hear it.
    bool is_settled = false;
};

// The address must have its settings, here and below.
[[nodiscard]] AddressStatus address_status(const View& view, const FloatingAddress& address);

// A sentence about a foreign user or about several holders; empty if there is neither.
[[nodiscard]] std::string address_conflict(const View& view, const AddressStatus& status);

// Whether another node has or takes the address after that node has lost power.
[[nodiscard]] bool survives_loss_of(const View& view, const FloatingAddress& address,
                                    const NodeId& node);

// Whether the node alone holds an address that another node can take. A drain waits for that.
[[nodiscard]] bool can_hand_over(const View& view, const FloatingAddress& address,
                                 const NodeId& node);
[[nodiscard]] bool has_address_to_hand_over(const View& view, const NodeId& node);

// The floating addresses and provider targets at which this node answers for shared ports.
[[nodiscard]] std::vector<std::string> served_addresses(const View& view);

}  // namespace shoal::placement
