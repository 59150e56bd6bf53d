#include "node/job/protection_rules.h"

#include "node/job/cron.h"

#include <algorithm>
#include <vector>

namespace shoal::job {
namespace {

constexpr std::uint32_t kStandbyTimeMaxMs = 86'400'000;
constexpr std::uint32_t kStandbyPauseMaxMs = 60'000;
constexpr std::uint32_t kBackupsKeptMax = 10'000;

bool mounts_source(const Spec& spec, const std::string& source) {
    const auto& mounts = spec.container.mounts;
    return std::any_of(mounts.begin(), mounts.end(),
                       [&](const Mount& mount) { return mount.source == source; });
}

bool is_bounded_exclusion(const std::vector<std::string>& names) {
    return names.size() <= kMountsMax &&
           std::all_of(names.begin(), names.end(), [](const std::string& name) {
               return !name.empty() && name.size() <= kMountPathMax;
           });
}

const char* standby_fault(const Spec& spec) {
    const StandbyOptions& standby = spec.standby;
    const auto every = standby.every_ms == 0 ? kStandbyEveryDefaultMs : standby.every_ms;
    if (standby.copies > kStandbyCopiesMax) return "standby: expected at most 4 copies";
    if (every < kStandbyEveryMinMs || every > kStandbyTimeMaxMs) {
        return "standby: 'every' must be from 5s to 24h";
    }
    if (standby.max_pause_ms == 0 || standby.max_pause_ms > kStandbyPauseMaxMs) {
        return "standby: 'max_pause' must be from 1ms to 1m";
    }
    if (standby.after_ms > kStandbyTimeMaxMs) return "standby: 'after' must be at most 24h";
    if (!is_bounded_exclusion(standby.exclude))
        return "standby.exclude: expected up to 64 volume names";
    if (spec.global && standby.copies != 0) {
        return "standby: the volumes of a global job cannot leave their nodes; use 'backup' "
               "instead";
    }
    if (spec.on_volume_loss == OnVolumeLoss::Standby && standby.copies == 0) {
        return "on_volume_node_loss: 'standby' needs a standby copy, but the standby is disabled; "
               "remove one of the two settings";
    }
    return nullptr;
}

Result<void> validate_backup_options(const BackupOptions& backup) {
    if (backup == BackupOptions{}) return {};
    if (const auto cron = parse_cron(backup.schedule); !cron) {
        return fail(Errc::Malformed, "backup.schedule: " + cron.error().detail);
    }
    if (const auto named = validate_zone_name(backup.timezone); !named) {
        return fail(Errc::Malformed, "backup.timezone: " + named.error().detail);
    }
    const auto most = std::max({backup.keep_daily, backup.keep_weekly, backup.keep_monthly});
    if (most == 0 || most > kBackupsKeptMax) {
        return fail(Errc::Malformed,
                    "backup: the numbers of backups to keep must be at most 10000, and not all 0");
    }
    if (is_bounded_exclusion(backup.exclude)) return {};
    return fail(Errc::Malformed, "backup.exclude: expected up to 64 volume names");
}

Result<void> validate_excluded(const Spec& spec, const std::string& field,
                               const std::vector<std::string>& names) {
    const auto unknown = std::find_if(names.begin(), names.end(), [&](const std::string& name) {
        return !mounts_source(spec, name);
    });
    if (unknown == names.end()) return {};
    return fail(Errc::Malformed, field + ": '" + unknown->substr(0, 64) +
                                     "' is not the source of one of the job's mounts");
}

}  // namespace

bool asks_for_standby(const Spec& spec, const std::string& volume) {
    const auto& names = spec.standby.exclude;
    return spec.standby.copies != 0 && std::count(names.begin(), names.end(), volume) == 0;
}

bool asks_for_backup(const Spec& spec, const std::string& volume) {
    const auto& names = spec.backup.exclude;
    return spec.backup.enabled && std::count(names.begin(), names.end(), volume) == 0;
}

Result<void> validate_protection(const Spec& spec) {
    if (const char* fault = standby_fault(spec)) return fail(Errc::Malformed, fault);
    return validate_backup_options(spec.backup);
}

Result<void> validate_protection_applies(const Spec& spec) {
    const StandbyOptions& standby = spec.standby;
    if (standby.copies == 0 && standby != StandbyOptions{.exclude = standby.exclude}) {
        return fail(Errc::Malformed, "standby: these settings need 'copies' (--standby)");
    }
    const BackupOptions& backup = spec.backup;
    if (backup.enabled && backup.disabled) {
        return fail(Errc::Malformed,
                    "backup: 'enabled' (--backup) contradicts 'disabled' (--no-backup)");
    }
    if (!backup.enabled &&
        backup != BackupOptions{.exclude = backup.exclude, .disabled = backup.disabled}) {
        return fail(Errc::Malformed, "backup: these settings need 'enabled' (--backup)");
    }
    const auto every = standby.every_ms == 0 ? kStandbyEveryDefaultMs : standby.every_ms;
    if (spec.on_volume_loss == OnVolumeLoss::Standby && standby.max_loss_ms < every) {
        return fail(Errc::Malformed,
                    "standby: 'max_loss' (default 5m) must be at least 'every' (default 1m), or "
                    "the copy is too old for an automatic takeover");
    }
    if (auto good = validate_excluded(spec, "standby.exclude", standby.exclude); !good) return good;
    return validate_excluded(spec, "backup.exclude", spec.backup.exclude);
}

void keep_protection(Spec& restored, const Spec& current) {
    if (current.standby.copies != 0 && !restored.global) {
        restored.standby = current.standby;
        restored.on_volume_loss = current.on_volume_loss;
    }
    if (current.backup.enabled) restored.backup = current.backup;
    restored.backup.disabled = restored.backup.disabled && current.backup.disabled;
    for (auto* names : {&restored.standby.exclude, &restored.backup.exclude}) {
        std::erase_if(*names,
                      [&](const std::string& name) { return !mounts_source(restored, name); });
    }
}

}  // namespace shoal::job
