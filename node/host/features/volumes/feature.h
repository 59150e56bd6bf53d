// Volumes: listing and removing them, and using a directory of the host as one.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class VolumesFeature : public Feature {
public:
    VolumesFeature();
};

}  // namespace shoal::host
