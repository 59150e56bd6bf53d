// The containers of this node: their logs, their resource usage, and commands run in them.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class ReplicasFeature : public Feature {
public:
    ReplicasFeature();
};

}  // namespace shoal::host
