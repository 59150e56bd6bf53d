// Applies the member list to the other machines of the agent.
#pragma once

#include "node/agent/types.h"
#include "trust/trust.h"

#include <optional>

namespace shoal::agent {

// Removes the messages and probes for nodes that this node does not trust. Records may go anywhere.
void drop_untrusted(const trust::Trust& machine, Effects& effects);

[[nodiscard]] placement::PeerChanged peer_change_of(const MemberChanged& changed);

// Returns nothing if the entry is not a ticket.
[[nodiscard]] std::optional<trust::TicketChanged> ticket_change_of(const EntryChanged& changed);

}  // namespace shoal::agent
