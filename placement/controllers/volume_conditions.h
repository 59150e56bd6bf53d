// What is wrong with the standbys, the kept copies and the backups of volumes.
#pragma once

#include "placement/model/alert.h"
#include "placement/model/view.h"

#include <array>
#include <chrono>
#include <optional>
#include <string>

namespace shoal::placement {

inline constexpr std::array kVolumeAlerts{AlertKind::StandbyLate, AlertKind::CopyKept,
                                          AlertKind::BackupFailed};
inline constexpr Duration kVolumeAlertAfter = std::chrono::seconds{10};
inline constexpr Duration kFirstCopyAlertAfter = std::chrono::hours{1};

struct VolumeProblem {
    std::string message{};
    Duration tolerated = kVolumeAlertAfter;
};

// `kind` is one of kVolumeAlerts, and `spec` is a job that mounts the volume.
[[nodiscard]] std::optional<VolumeProblem> volume_problem(const View& view, const job::Spec& spec,
                                                          const VolumeId& id, AlertKind kind,
                                                          WallTime wall);

// The most urgent problem of that kind among the volumes of the job.
[[nodiscard]] std::optional<VolumeProblem> worst_volume_problem(const View& view,
                                                                const job::Spec& spec,
                                                                AlertKind kind, WallTime wall);

[[nodiscard]] const char* volume_recovery_text(const job::Spec& spec, AlertKind kind);

}  // namespace shoal::placement
