// The end of a service whose lease a silent node still holds.
//
// Only that node can take the lease out of its log, so others would take it over again after each
// deregistration. Who ends the service therefore revokes that lease in its own log. A plain
// revocation counts only while the node is silent. A final one records the decision of a client,
// and the node deletes its lease when it returns.
#pragma once

#include "node/catalog/leases.h"

#include <cstdint>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::catalog {

// Names one state of one lease, so that a later registration is not meant.
struct Revocation {
    std::uint32_t moves = 0;  // a number first: these bytes never read as a registration
    NodeId node{};
    std::string id{};
    WallTime since{};
    // When a client ended the service; 0 unless the revocation is final. A final one also names the
    // later states of the lease, so a new registration needs a higher `moves`.
    WallTime ended{};
    friend auto operator<=>(const Revocation&, const Revocation&) = default;
};

auto fields(Is<Revocation> auto& v) {
    return std::tie(v.moves, v.node, v.id, v.since, v.ended);
}

// "ID/NODE": it stands among the registrations, whose ids have no slash.
[[nodiscard]] std::string name_of(const Revocation& revocation);
[[nodiscard]] Bytes encode_revocation(const Revocation& revocation);

// What stands below "service/" in the logs, and in whose.
using ServiceFacts = std::vector<std::pair<NodeId, Blob>>;

// The leases that are not revoked.
[[nodiscard]] std::vector<Lease> leases_in_force(const placement::View& view,
                                                 const ServiceFacts& facts);

// What this node publishes when it ends that service.
[[nodiscard]] std::vector<Revocation> revocations_for(const placement::View& view,
                                                      const ServiceFacts& facts,
                                                      const Registration& ended);
// The same, from the leases that are in force.
[[nodiscard]] std::vector<Revocation> revocations_for(const placement::View& view,
                                                      const std::vector<Lease>& in_force,
                                                      const Registration& ended);

// What this node publishes when a client deregisters or moves a service that this node holds.
[[nodiscard]] std::vector<Revocation> final_revocations_for(const placement::View& view,
                                                            const ServiceFacts& facts,
                                                            const Registration& ended,
                                                            WallTime now);

// The final revocations of the leases of a node.
[[nodiscard]] std::set<Revocation> final_revocations_of(const NodeId& holder,
                                                        const ServiceFacts& facts);

// Returns the registration's `moves`, raised so that none of these revocations names it.
[[nodiscard]] std::uint32_t moves_beyond(const std::set<Revocation>& revocations,
                                         const Registration& what);

// Those of this node whose lease is gone, and the plain ones whose holder has been back for a
// while.
[[nodiscard]] std::set<Revocation> spent_revocations(Instant now, const placement::View& view,
                                                     const ServiceFacts& facts);

}  // namespace shoal::catalog
