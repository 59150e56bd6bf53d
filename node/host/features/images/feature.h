// Images: listing, pulling, uploading and removing them, and registry logins.
#pragma once

#include "node/host/features/images/passed_pulls.h"
#include "node/host/features/images/pulls.h"
#include "node/host/router/feature.h"

#include <optional>

namespace shoal::host {

class ImagesFeature : public Feature {
public:
    ImagesFeature();

    void begin(Member& member) override;
    void end() override;

    // These exist while the node is in a cluster.
    [[nodiscard]] Pulls& pulls() { return *pulls_; }

    [[nodiscard]] PassedPulls& passed_pulls() { return *passed_pulls_; }

private:
    std::optional<Pulls> pulls_;
    std::optional<PassedPulls> passed_pulls_;
};

}  // namespace shoal::host
