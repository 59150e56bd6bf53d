// Jobs: submitting, changing and removing them, and showing where their replicas run.
#pragma once

#include "node/host/router/feature.h"

#include <string>
#include <vector>

namespace shoal::host {

class JobsFeature : public Feature {
public:
    JobsFeature();

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
};

}  // namespace shoal::host
