// The key-value store of `shoal kv`.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class ValuesFeature : public Feature {
public:
    ValuesFeature();
};

}  // namespace shoal::host
