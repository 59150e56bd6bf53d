// Compares a pinned image with what its tag means now. An unchanged tag costs one HEAD request,
// which registries do not count as a pull.
#pragma once

#include "node/images/registry/registry.h"
#include "node/job/platform.h"

#include <map>
#include <mutex>
#include <string>

namespace shoal::host::images {

using Variants = std::map<std::string, std::string>;  // the digests of manifests, by architecture

struct TagStatus {
    std::string digest{};
    // Of the pinned image and of the tag. Both are empty unless two indexes were compared.
    Variants before{};
    Variants now{};
};

class TagChecker {
public:
    TagChecker(registry::Registry& registry, std::string folder)
        : registry_(registry), folder_(std::move(folder)) {}

    // Blocks. Several threads may call it.
    [[nodiscard]] Result<TagStatus> check(const api::ImageName& image,
                                          const registry::Asking& asking);

private:
    [[nodiscard]] Variants variants_of(const registry::Place& place, const std::string& digest,
                                       const registry::Asking& asking);

    registry::Registry& registry_;
    std::string folder_;
    std::mutex mutex_;                         // guards the map and the downloaded file
    std::map<std::string, Variants> indexes_;  // by digest, so that each is downloaded once
};

}  // namespace shoal::host::images
