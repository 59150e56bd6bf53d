// The state of a job's release as users see it.
#pragma once

#include "node/base/time.h"
#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::placement {

enum class ReleaseState : std::uint8_t { Current, Rolling, Paused, Failed, RolledBack, Canary };

// "current", "rolling", "paused", "failed", "rolled-back" or "canary"
[[nodiscard]] std::string_view to_string(ReleaseState state);

struct CanaryReport {
    std::uint32_t wanted = 0;
    std::uint32_t ready = 0;
    std::uint32_t weight = 0;  // in percent
};

struct ReleaseReport {
    ReleaseState state = ReleaseState::Current;
    std::uint64_t generation = 0;  // of the template that was written last
    bool awaits_verdict = false;
    std::optional<ReleaseVerdict> failure{};
    // "release 8 failed: web.0 on n2: its health check failed 2 times"
    StatusText reason{};
    std::optional<CanaryReport> canary{};       // until the promotion, also during a pause
    std::vector<std::string> removed_guards{};  // of its routes, by a rollback
};

// The number by which messages name a release. Without one, the generation takes its place.
[[nodiscard]] std::uint64_t release_number(const job::ReleaseInfo& release,
                                           std::uint64_t template_gen);

// `spec` is the job in force.
[[nodiscard]] ReleaseReport report_release(const View& view, const job::Spec& spec);

// The reason, and after a rollback the release that is in force.
[[nodiscard]] StatusText release_summary(const ReleaseReport& report, const job::Spec& spec);

// How much longer a release and its rollback may take because of the job's delays and monitor
// periods.
[[nodiscard]] Duration configured_wait(const job::Spec& spec, std::uint64_t replicas);

// A sentence if the release of its project has made no progress with the job; otherwise empty.
[[nodiscard]] std::string stall_report(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
