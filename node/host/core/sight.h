// What one node sees at one moment, for the answers that show it.
#pragma once

#include "node/base/id.h"
#include "node/base/signer.h"
#include "node/base/time.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <map>

namespace shoal::host {

// Datagrams of a member that is there get lost, all of them, while its streams pass: somebody
// should look at a firewall.
enum class Blocked : std::uint8_t {
    In,   // from it to here
    Out,  // from here to it
};

struct NetworkNews;

struct Sight {
    const ClusterView& cluster;
    Instant now{};
    const std::map<NodeId, Blocked>& blocked;
    const Signer& signer;                  // knows whose a key is
    const NetworkNews* network = nullptr;  // null: containers have none of their own here
};

}  // namespace shoal::host
