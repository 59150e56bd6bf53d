// The secrets of `shoal secret`.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class SecretsFeature : public Feature {
public:
    SecretsFeature();
};

}  // namespace shoal::host
