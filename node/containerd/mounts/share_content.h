// Copies a directory of the image into an empty share.
//
// Other machines can write to a share at any moment. Unlike fill_from_root(), this code therefore
// never replaces or deletes a file, and follows no link in the share.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace shoal::host::ctrd {

// This directory exists in the share until the copy is complete. Other replicas wait for it.
inline constexpr const char* kFillMarker = ".shoal-filling";

struct ShareFill {
    std::vector<std::string> layers{};  // of the image, the topmost first
    std::string path{};                 // in the image
    std::string directory{};            // where the share is mounted
    std::function<void()> on_progress{};
    std::chrono::seconds marker_timeout{20};
};

// Leaves a share alone that is not empty. Returns a warning, or an empty string. It blocks.
[[nodiscard]] Result<std::string> fill_share(const ShareFill& fill);

}  // namespace shoal::host::ctrd
