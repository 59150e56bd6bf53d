// Volumes: listing, moving and removing them and their copies, and using host directories.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class VolumesFeature : public Feature {
public:
    VolumesFeature();

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
};

}  // namespace shoal::host
