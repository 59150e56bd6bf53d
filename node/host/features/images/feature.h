// Images: listing, pulling, uploading and removing them, and registry logins.
#pragma once

#include "node/host/features/images/outdated.h"
#include "node/host/features/images/passed_pulls.h"
#include "node/host/features/images/pulls.h"
#include "node/host/router/feature.h"
#include "node/images/uploads.h"
#include "node/platform/sys/alarm.h"

#include <asio/io_context.hpp>

#include <optional>

namespace shoal::host {

class ImagesFeature : public Feature {
public:
    explicit ImagesFeature(asio::io_context& loop);

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;

    // These exist while the node is in a cluster.
    [[nodiscard]] Pulls& pulls() { return *pulls_; }

    [[nodiscard]] PassedPulls& passed_pulls() { return *passed_pulls_; }

    [[nodiscard]] images::Uploads& uploads() { return *uploads_; }

    [[nodiscard]] OutdatedReports& outdated() { return outdated_; }

private:
    void every_minute(Member& member);

    std::optional<Pulls> pulls_;
    std::optional<PassedPulls> passed_pulls_;
    std::optional<images::Uploads> uploads_;
    OutdatedReports outdated_;
    Alarm minute_;
};

}  // namespace shoal::host
