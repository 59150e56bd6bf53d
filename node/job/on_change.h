// How a running container is told that the contents of its files have changed.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/job/health.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

namespace shoal::job {

struct OnChange {
    std::string signal{};  // "SIGHUP"; empty: a changed file replaces the container
    HealthCheck check{};   // the command that validates the new files; it has no timing settings
    // Replicas of an earlier template generation are replaced, because a restart was requested
    // since. The accepting node sets it, and takes a higher value than the stored one as a request.
    std::uint64_t min_generation = 0;
    Rest rest{};
    friend bool operator==(const OnChange&, const OnChange&) = default;

    [[nodiscard]] bool reloads() const { return !signal.empty(); }
};

auto fields(Is<OnChange> auto& v) {
    return std::tie(v.signal, v.check, v.min_generation, v.rest);
}

inline constexpr const char* kReloadSignals = "a signal that a program can handle, such as SIGHUP";

[[nodiscard]] bool is_reload_signal(std::string_view text);

[[nodiscard]] Result<void> validate(const OnChange& on_change);

}  // namespace shoal::job
