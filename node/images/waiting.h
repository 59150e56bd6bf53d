// Says of each replica that waits for its image how far that is.
#pragma once

#include "node/images/downloads.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <functional>

namespace shoal::host::images {

class Waiting {
public:
    using Tell = std::function<void(const placement::ContainerReport&)>;

    // `cluster` and `downloads` must outlive it.
    Waiting(asio::io_context& loop, const ClusterView& cluster, const Downloads& downloads,
            Tell tell);

    // Every few seconds, from now on.
    void begin();

private:
    void look();

    ClusterView cluster_;
    const Downloads& downloads_;
    Tell tell_;
    Alarm alarm_;
};

}  // namespace shoal::host::images
