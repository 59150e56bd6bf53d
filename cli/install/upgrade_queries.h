// What `cluster upgrade` asks the agents.
#pragma once

#include "cli/frame/context.h"
#include "cli/install/upgrade_sequence.h"

namespace shoal::cli {

// The named nodes, or else all members. The one with the fewest replicas comes first.
Outcome<std::vector<ClusterNode>> nodes_to_upgrade(Client& client,
                                                   const std::vector<std::string>& names);

// Fails if upgrade_obstacle() finds one.
Outcome<void> check_ready_for_upgrade(Client& client);

// The node's healthy replicas, without those that are likely to end or restart by themselves.
Outcome<std::vector<Replica>> steady_replicas_on(Context& context, const std::string& node);

[[nodiscard]] UpgradeObservation observe_upgraded_node(Client& client, const std::string& id,
                                                       const std::string& witness);

}  // namespace shoal::cli
