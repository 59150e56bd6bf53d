// The exemptions from the isolation of projects, which an administrator sets.
#pragma once

#include "node/host/router/feature.h"

namespace shoal::host {

class IsolationFeature : public Feature {
public:
    IsolationFeature();

    void begin(Member& member) override;
};

}  // namespace shoal::host
