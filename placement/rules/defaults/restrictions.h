// These rules apply the agents' settings `tunnel-only` and `block-metadata` to nodes and jobs.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

// Whether containers of this node and of `other` may use each other's fallback ports, which are not
// encrypted. Both nodes must allow it. By default a node does so only until the other is upgraded.
[[nodiscard]] bool allows_plain_text(const View& view, const NodeId& other);

// Whether this node reaches the containers on `other` only through the tunnel. That never holds for
// containers that use their host's network.
[[nodiscard]] bool needs_tunnel(const View& view, const NodeId& other);

// Whether a job that an earlier release has stored still reads the cloud's metadata on that node.
[[nodiscard]] bool keeps_metadata_access(const job::Spec& spec, const NodeFacts& node);

}  // namespace shoal::placement
