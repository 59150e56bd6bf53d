// Whose word counts for what was registered, and who goes on with it when its node is lost.
//
// Two nodes may go on with the same service, and find out when they hear of one another: nothing
// runs twice for it, only a check.
#pragma once

#include "node/catalog/answers.h"
#include "node/catalog/registration.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace shoal::catalog {

// What a node says in its log of a service that was registered with it.
struct Lease {
    NodeId node{};
    Registration what{};
};

// Out of what nodes say in their logs; what cannot be read is left out.
[[nodiscard]] std::vector<Lease> leases_in(const std::vector<std::pair<NodeId, Blob>>& facts);

// How long a node may be away before another one checks what was registered with it.
inline constexpr Duration kTakenOverAfter = std::chrono::seconds{10};

// For each service the one lease that counts: that of the node that is surest to be there, then of
// the last that took it over. None of those on nodes that are known to be gone.
[[nodiscard]] std::vector<const Lease*> current(const placement::View& view,
                                                const std::vector<Lease>& all);

// What this node has to go on with now. Services that have to speak for themselves are left out:
// they speak to the node that is lost, and register again elsewhere.
[[nodiscard]] std::vector<Registration> orphans(Instant now, const placement::View& view,
                                                const std::vector<Lease>& all);

// Whether two records describe the same instance of the same service.
[[nodiscard]] bool is_same_instance(const Registration& one, const Registration& other);

// `moves` of a service that somebody registers with this node, so that his word counts from now on
// and whoever else has it gives it up: its client has come here from another node.
[[nodiscard]] std::uint32_t moves_of(const NodeId& self, const std::vector<Lease>& all,
                                     const Registration& what);

// The ids of what this node has, and another one that is there has taken over.
[[nodiscard]] std::vector<std::string> taken_over(const placement::View& view,
                                                  const std::vector<Lease>& all);

}  // namespace shoal::catalog
