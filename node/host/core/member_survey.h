// Asks the agents of a cluster for its members, before this node takes part in that cluster.
#pragma once

#include "node/api/endpoints/nodes.h"
#include "node/base/endpoint.h"
#include "node/platform/identity/data_directory.h"

#include <string>
#include <vector>

namespace shoal::host {

struct SurveyCaller {
    ClusterId cluster;
    const Secret& cluster_key;
    const SodiumSigner& signer;
    std::string bind{};  // the address from which this node calls; empty: any
};

// Returns the list of members of each agent that answers. An agent whose protocol is too old for
// the request yields only its own row, with level 0. It blocks for at most two seconds.
[[nodiscard]] std::vector<std::vector<api::Node>> survey_members(
    const SurveyCaller& caller, const std::vector<Endpoint>& agents);

}  // namespace shoal::host
