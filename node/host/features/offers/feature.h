// Offers: the free room of the nodes, for outside schedulers that choose a node for each task.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class OffersFeature : public Feature {
public:
    OffersFeature();
};

}  // namespace shoal::host
