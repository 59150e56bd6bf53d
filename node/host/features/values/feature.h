// The key-value store of `shoal kv`.
#pragma once

#include "node/host/router/feature.h"

#include <string>
#include <vector>

namespace shoal::host {

class ValuesFeature : public Feature {
public:
    ValuesFeature();

    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
};

}  // namespace shoal::host
