// A registration that a container has made for itself is bound to that container. It follows the
// state of the replica, and no other container's registration with the same ID replaces it.
#pragma once

#include "node/catalog/leases.h"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace shoal::catalog {

[[nodiscard]] placement::ContainerId container_of(const Binding& binding);

// Binds the registration to a replica of `node`, and gives it a catalog ID that no other has.
void bind_to(const NodeId& node, const placement::Claim& replica, std::string_view api,
             Registration& what);

enum class BoundState : std::uint8_t {
    Listed,
    Unhealthy,  // It is listed as critical, because some clients never register a second time.
    Withdrawn,  // It is not in the log, but its client's heartbeats still succeed.
    Ended,
};

// `replica` is the newest claim of the binding's container, if there is one.
[[nodiscard]] BoundState bound_state(const Binding& binding,
                                     const std::optional<placement::Claim>& replica);

// Adds a bound registration to what placement is told about its replica.
void add_bound(const Registration& what, placement::SelfRegistrations& all);

// The sender of a request that names a registration by its ID.
struct Requester {
    std::optional<placement::ContainerId> replica{};  // of this node
    bool may_be_replica =
        false;  // It has the address of another node, as that node's containers do.
};

// Whether the requester is the container that the registration is bound to.
[[nodiscard]] bool is_bound_to(const Requester& requester, const Registration& what);

// A replica changes no bound registration of another project, or of another replica of its job.
[[nodiscard]] bool may_change(const Requester& requester, const Registration& what);

// Of two registrations with one ID, the one that comes first is listed under it: an unbound one, or
// else that of the older container. The other one is listed under its catalog ID.
[[nodiscard]] bool is_listed_first(const Registration& one, const Registration& other);

// Chooses among one node's registrations with the requested ID. Returns null if none is meant.
[[nodiscard]] const Registration* meant_by(const Requester& requester,
                                           const std::vector<const Registration*>& candidates);

}  // namespace shoal::catalog
