// The directories of deleted volumes that can still be restored: ROOT/.trash/NAME.INDEX@TIME.
#pragma once

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/job/mounts.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::host::volumes {

inline constexpr std::int64_t kTrashKeptMs = std::int64_t{7} * 24 * 3'600'000;

struct TrashEntry {
    job::VolumeId volume{};
    WallTime deleted{};

    [[nodiscard]] std::string name() const;
    [[nodiscard]] std::string path(const std::string& root) const;
    [[nodiscard]] static std::optional<TrashEntry> parse(std::string_view name);
    // After an hour, an entry gives way while less than a fifth of its disk is free.
    // Otherwise only `kept_ms` counts, which a wrong clock cannot raise.
    [[nodiscard]] bool is_due(WallTime now, std::int64_t kept_ms, double free_fraction) const;
};

// The oldest entry comes first.
[[nodiscard]] std::vector<TrashEntry> list_trash(const std::string& root);

// Removes the volume, and keeps its directory if that has content.
[[nodiscard]] Result<void> move_to_trash(const std::string& root, const TrashEntry& entry);

// The milliseconds for which the entry stays if its disk remains as full as it is; at least 1.
[[nodiscard]] std::int64_t time_left_in_trash(const std::string& root, const TrashEntry& entry,
                                              WallTime now);

// Deletes the entries that are due, and returns them. `elapsed` is the monotonic time since the
// last call, and ROOT/.trash-ages has its sum for each entry.
std::vector<TrashEntry> prune_trash(const std::string& root, WallTime now, Duration elapsed);

}  // namespace shoal::host::volumes
