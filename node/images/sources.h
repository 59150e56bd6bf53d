// Decides which nodes to ask for the blobs of an image.
#pragma once

#include "node/base/id.h"
#include "node/platform/view/cluster_view.h"

#include <functional>
#include <string>
#include <vector>

namespace shoal::host::images {

struct Source {
    NodeId node{};
    // The node may not have the image yet: it gets it from the registry, for everybody.
    bool pulls = false;
};

// The nodes that should ask the registry of a pinned image, in order. All nodes compute the same
// order, so one of them asks for all. The node that gave the image its name comes first: it has
// reached the registry, perhaps with a login. Then come nodes that keep a login. Empty if the image
// did not come from a registry.
// A node pulls variants for other architectures too, because it may be the only one with a login.
[[nodiscard]] std::vector<NodeId> pullers_of(const ClusterView& cluster, const std::string& image);

// The present nodes that hold this variant of the image, in the order that `shuffle` gives them.
// Then the nodes that should ask the registry before this one does.
[[nodiscard]] std::vector<Source> sources_of(
    const ClusterView& cluster, const std::string& image, const std::string& architecture,
    const std::function<void(std::vector<NodeId>&)>& shuffle);

}  // namespace shoal::host::images
