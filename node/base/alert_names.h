// The names of the kinds of alerts, in the order of placement::AlertKind.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace shoal {

// clang-format off
inline constexpr auto kAlertKindNames = std::to_array<std::string_view>({
    "job.down", "job.up",
    "release.failed", "release.rolled-back",
    "run.failed", "run.missed",
    "node.down", "node.up",
    "heartbeat", "test",
    "standby.late", "standby.ready",
    "copy.kept", "copy.cleared",
    "backup.failed", "backup.ok",
    "certificate.expiring", "certificate.ok",
    "release.stalled",
    "disk.filling", "disk.ok",
    "limit.near", "limit.ok",
    "address.down", "address.up", "address.conflict", "address.ok",
    "image.outdated",
});

// clang-format on

// The kinds that a webhook without a project receives by default.
[[nodiscard]] inline std::vector<std::string> default_alert_kinds() {
    std::vector<std::string> out;
    for (const auto name : kAlertKindNames) {
        if (name != "heartbeat" && name != "test" && name != "image.outdated") {
            out.emplace_back(name);
        }
    }
    return out;
}

}  // namespace shoal
