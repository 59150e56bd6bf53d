// The replicas of this node, as the senders and subjects of registrations.
#pragma once

#include "node/catalog/binding.h"
#include "node/host/core/node.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::host {

// All of these require that the node is in a cluster.

[[nodiscard]] std::optional<placement::ContainerId> replica_at(const Node& node,
                                                               const std::string& ip);

// The address of a container, and the host names that stand for it inside the container.
struct ReplicaHost {
    std::string address{};
    std::vector<std::string> names{};
};

[[nodiscard]] ReplicaHost replica_host(const Node& node, const placement::ContainerId& id);

// Binds the registration if it has the replica's address, its host name, or the node's address
// with a port that the replica publishes.
void bind_if_own(const Node& node, const placement::ContainerId& id, std::string_view api,
                 catalog::Registration& what);

// Releases up to 0.3.0 did not record who had registered. So a registration with the address or the
// host name of a container that such a release has started counts as that container's.
void bind_if_from_older_release(const Node& node, catalog::Registration& what);

}  // namespace shoal::host
