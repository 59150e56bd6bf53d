// The containers of this node: their logs, their resource usage, and commands run in them.
#pragma once

#include "node/host/features/replicas/merged_logs.h"
#include "node/host/router/feature.h"

namespace shoal::host {

class ReplicasFeature : public Feature {
public:
    ReplicasFeature();

    [[nodiscard]] const std::shared_ptr<LogCursors>& log_cursors() const { return log_cursors_; }

private:
    std::shared_ptr<LogCursors> log_cursors_ = std::make_shared<LogCursors>();
};

}  // namespace shoal::host
