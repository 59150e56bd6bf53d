// Access tokens: creating, listing and removing them.
#pragma once

#include "node/host/router/feature.h"

#include <string>
#include <vector>

namespace shoal::host {

class AccessFeature : public Feature {
public:
    // The options must outlive the feature.
    explicit AccessFeature(const AgentOptions& options);

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;

private:
    const AgentOptions& options_;
};

}  // namespace shoal::host
