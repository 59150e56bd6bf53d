// What a process was about to do with a data directory when it ended, however that was: a small
// file, written first and removed last, tells the next start, which finishes or undoes it.
#pragma once

#include "node/base/result.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::host {

enum class Doing : std::uint8_t {
    Entering,   // a cluster: undone, unless it was as good as done
    Leaving,    // a cluster: goes on as soon as the others are heard
    Resetting,  // goes on at once
};

// `how` is for whoever goes on with it.
[[nodiscard]] Result<void> note_doing(const std::string& directory, Doing what,
                                      const std::string& how = {});

// Nothing to forget is fine.
[[nodiscard]] Result<void> forget_doing(const std::string& directory, Doing what);

// The `how` of what was not finished.
[[nodiscard]] std::optional<std::string> was_doing(const std::string& directory, Doing what);

}  // namespace shoal::host
