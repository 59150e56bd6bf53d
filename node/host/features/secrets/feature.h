// The secrets of `shoal secret`.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class SecretsFeature : public Feature {
public:
    SecretsFeature();

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
};

}  // namespace shoal::host
