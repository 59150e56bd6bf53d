// The nodes of the cluster, and the status and the membership of this node.
#pragma once

#include "node/host/router/feature.h"

#include <string>
#include <vector>

namespace shoal::host {

class NodesFeature : public Feature {
public:
    NodesFeature();

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
};

}  // namespace shoal::host
