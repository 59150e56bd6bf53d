// Unpacks the layers of an image that have arrived while others are still on their way.
#pragma once

#include "node/containerd/common/site.h"

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>

namespace shoal::host::ctrd {

struct Arrival {
    Arrival(const asio::any_io_executor& executor, std::function<bool()> asked)
        : wanted(std::move(asked)), changed(executor) {}

    std::function<bool()> wanted;
    std::deque<oci::Descriptor> left{};  // layers that nobody has begun to fetch
    std::size_t under_way = 0;           // how many fetch layers, one after the other
    std::set<std::string> here{};        // digests
    Result<void> done{};                 // the first error ends everything
    Gate changed;
};

// Unpacks while a replica waits for the image `digest` (Site::to_run); a node that only stores the
// image does not unpack it. Ends with the last layer at the latest. The start of the container
// unpacks the rest, and reports layers that are damaged.
[[nodiscard]] Awaitable<void> unpack_arriving(Site& site, Client client, std::string digest,
                                              oci::Manifest manifest, std::string configuration,
                                              std::shared_ptr<Arrival> arrival);

}  // namespace shoal::host::ctrd
