// The standby copies and backups that a job asks for. Neither is part of its template, so changing
// them restarts nothing.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

inline constexpr std::uint32_t kStandbyCopiesMax = 4;
inline constexpr std::uint32_t kStandbyEveryMinMs = 5'000;
inline constexpr std::uint32_t kStandbyEveryDefaultMs = 60'000;

struct StandbyOptions {
    std::uint32_t copies = 0;    // 0: no standby
    std::uint32_t every_ms = 0;  // 0: the default, or longer if pauses would exceed 2 % of the time
    std::uint32_t max_pause_ms = 5'000;
    std::uint32_t after_ms = 30'000;      // from the holder's death to an automatic takeover
    std::uint32_t max_loss_ms = 300'000;  // an older copy does not take over automatically
    bool unwitnessed = false;             // of two nodes, one may take over from an unreachable one
    std::vector<std::string> exclude{};   // names of volumes that are empty after a takeover
    Rest rest{};
    friend bool operator==(const StandbyOptions&, const StandbyOptions&) = default;
};

auto fields(Is<StandbyOptions> auto& v) {
    return std::tie(v.copies, v.every_ms, v.max_pause_ms, v.after_ms, v.max_loss_ms, v.unwitnessed,
                    v.exclude, v.rest);
}

enum class BackupSource : std::uint8_t {
    Copy = 0,     // a crash-consistent copy
    Running = 1,  // the volume itself, which is only correct for files that are written once
};

[[nodiscard]] constexpr bool valid(BackupSource source) {
    return source <= BackupSource::Running;
}

struct BackupOptions {
    bool enabled = false;
    std::string schedule{"0 3 * * *"};
    std::string timezone{"UTC"};
    std::uint32_t keep_daily = 7;
    std::uint32_t keep_weekly = 4;
    std::uint32_t keep_monthly = 6;
    BackupSource from = BackupSource::Copy;
    std::vector<std::string> exclude{};  // names of volumes that are not backed up
    bool disabled = false;               // The cluster's default does not apply to the job.
    Rest rest{};
    friend bool operator==(const BackupOptions&, const BackupOptions&) = default;

    static constexpr std::size_t kReleasedFields = 8;  // see fields_in_use()
};

auto fields(Is<BackupOptions> auto& v) {
    return std::tie(v.enabled, v.schedule, v.timezone, v.keep_daily, v.keep_weekly, v.keep_monthly,
                    v.from, v.exclude, v.disabled, v.rest);
}

}  // namespace shoal::job
