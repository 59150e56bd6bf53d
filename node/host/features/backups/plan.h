// Which groups of volumes want backups, and when the next one is due.
#pragma once

#include "placement/model/view.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::host::backup {

using job::VolumeId;

inline constexpr std::int64_t kHourMs = 3'600'000;
inline constexpr std::int64_t kDayMs = 24 * kHourMs;
inline constexpr std::int64_t kOverdueMs = 6 * kHourMs;

// Whether only a wrong clock explains the time.
[[nodiscard]] inline bool is_in_future(WallTime time, WallTime now) {
    return time.ms > now.ms + kHourMs;
}

struct Plan {
    NodeId holder{};
    std::vector<VolumeId> volumes{};  // those that are saved; sorted, and never empty
    std::vector<VolumeId> excluded{};
    std::vector<WallTime> lineages{};  // VolumeRecord::since of each of `volumes`
    job::BackupOptions options{};      // the longest retention and the safest source of its jobs
    std::uint32_t max_pause_ms = 0;
    bool by_default = false;  // No job has asked for it.

    // Names the local copy. It changes when a volume is added, removed or replaced.
    [[nodiscard]] std::string key() const;
};

// Reads NAME.INDEX.
[[nodiscard]] std::optional<VolumeId> parse_volume(const std::string& text);
// Whether the text is the volume's NAME or NAME.INDEX, or empty.
[[nodiscard]] bool is_named(const VolumeId& id, const std::string& text);

// True if a job excludes the volume, and none asks for it.
[[nodiscard]] bool is_excluded(const placement::View& view, const VolumeId& id);

// The volumes with data that nobody has excluded, and that are not saved because the cluster's
// default is off.
[[nodiscard]] std::vector<VolumeId> unsaved_volumes(const placement::View& view);

// The named volumes with data that no job mounts, and that no schedule therefore saves.
[[nodiscard]] std::vector<VolumeId> unmounted_volumes(const placement::View& view);

// The groups of all nodes, or only those that save a volume of that name.
[[nodiscard]] std::vector<Plan> plans(const placement::View& view, const std::string& volume = {});

// The same, but a named volume is saved even if no job asks for that. `options.enabled` is false
// then.
[[nodiscard]] std::vector<Plan> requested_plans(const placement::View& view,
                                                const std::string& volume);

// The time is in the past if a backup was missed. A failure is tried again after `retry_ms`.
// `last_attempt` stands in for the time of a failure that is dated in the future.
[[nodiscard]] WallTime due_at(const placement::View& view, const Plan& plan, WallTime now,
                              std::int64_t retry_ms, WallTime last_attempt);

}  // namespace shoal::host::backup
