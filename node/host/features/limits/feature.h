// Turns the limits that features report into warnings and alerts, and reports those of the store.
#pragma once

#include "node/host/router/feature.h"
#include "node/platform/sys/alarm.h"

#include <memory>
#include <vector>

namespace shoal::host {

class LimitsFeature : public Feature {
public:
    // The other features must exist while the loop runs.
    LimitsFeature(asio::io_context& loop, const std::vector<std::unique_ptr<Feature>>& others);

    void begin(Member& member) override;
    void end() override;
    [[nodiscard]] api::Warnings warnings(const Member& member) const override;
    [[nodiscard]] LimitUses limits(const Member& member) const override;

private:
    [[nodiscard]] LimitUses near_limits(const Member& member) const;
    void update_alerts(Member& member) const;

    std::vector<const Feature*> sources_{this};
    Alarm alarm_;
};

}  // namespace shoal::host
