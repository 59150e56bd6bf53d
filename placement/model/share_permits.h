// Where a job may mount a share: on nodes that allow its server (--allow-mount), and on the node
// whose permit for the job names that share (permit.h).
#pragma once

#include "placement/model/node_facts.h"
#include "placement/model/permit.h"

#include <string>

namespace shoal::placement {

// Whether the mount is a share that this node does not allow to all jobs.
[[nodiscard]] bool is_restricted_share(const job::Mount& mount, const NodeFacts& facts);

// Says why the node, which has these facts, may not mount the job's shares. Empty: it may.
[[nodiscard]] std::string share_obstacle(const View& view, const job::Spec& spec,
                                         const NodeId& node, const NodeFacts& facts);

// For a job that this node's socket has received, adds the shares that no node allows to all jobs.
// Those of the template to which a failed release returns stay permitted if they were.
void permit_shares(const View& view, const job::Spec& spec, Permit& permit);

}  // namespace shoal::placement
