// Images from other nodes: blob after blob into files, and from there into containerd, which checks
// each against its digest.
#pragma once

#include "node/containerd/common/site.h"
#include "node/os/architecture.h"

#include <functional>
#include <string>

namespace shoal::host::ctrd {

struct FetchTalk {
    std::function<bool()> wanted{};                 // asked between two pieces
    std::function<void()> begins{};                 // it is not here, and will be fetched
    bool runs = false;                              // a replica waits for it
    std::string architecture = os::architecture();  // of the variant
};

// Sees to it that a pinned image is here, whole; any other name is left to find_image().
// Unavailable once nobody wants it any more.
[[nodiscard]] Awaitable<Result<void>> ensure_image(Site& site, std::string name, FetchTalk talk);

}  // namespace shoal::host::ctrd
