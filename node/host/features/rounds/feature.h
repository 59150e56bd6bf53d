// The route by which a standby asks the holder of volumes for a round.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class RoundsFeature : public Feature {
public:
    RoundsFeature();
};

}  // namespace shoal::host
