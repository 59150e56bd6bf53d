// The health check of a replica: a program that is run in its container again and again, and says
// whether the replica is well.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

// The check a job wants. What the job leaves open (Kind::Image, numbers that are 0) comes from its
// image; what neither says is as in the Compose specification.
struct HealthCheck {
    enum class Kind : std::uint8_t {
        Image = 0,    // the image's own; of one without: none
        Off = 1,      // none: whatever runs is well
        Program = 2,  // `test` is a program and its arguments
        Shell = 3,    // `test` is one line for /bin/sh
        // The agent makes these requests itself, and only for probes (probes.h).
        Http = 4,
        Https = 5,
        Tcp = 6,
        Grpc = 7,
    };

    Kind kind = Kind::Image;
    std::vector<std::string> test{};
    std::uint32_t interval_ms = 0;
    std::uint32_t timeout_ms = 0;
    std::uint32_t retries = 0;
    std::uint32_t start_period_ms = 0;
    std::uint32_t start_interval_ms = 0;
    bool follow_redirects = false;  // of Http and Https: those that stay on the same host
    Rest rest{};
    friend bool operator==(const HealthCheck&, const HealthCheck&) = default;

    static constexpr std::size_t kReleasedFields = 7;  // see fields_in_use()

    [[nodiscard]] friend constexpr bool valid(Kind which) { return which <= Kind::Grpc; }
};

auto fields(Is<HealthCheck> auto& v) {
    return std::tie(v.kind, v.test, v.interval_ms, v.timeout_ms, v.retries, v.start_period_ms,
                    v.start_interval_ms, v.follow_redirects, v.rest);
}

inline constexpr std::uint32_t kCheckEveryMin = 100;  // milliseconds; each check is a process
inline constexpr std::uint32_t kCheckSpanMax = 24U * 3'600'000U;
inline constexpr std::uint32_t kCheckRetriesMax = 1000;
inline constexpr std::size_t kCheckOutputMax = 512;  // bytes kept of what a check says

[[nodiscard]] constexpr bool asks(const HealthCheck& check) {
    return check.kind == HealthCheck::Kind::Program || check.kind == HealthCheck::Kind::Shell;
}

[[nodiscard]] constexpr bool uses_network(const HealthCheck& check) {
    return check.kind >= HealthCheck::Kind::Http;
}

[[nodiscard]] Result<void> validate(const HealthCheck& check);

// The check that is run: the job's wish, completed from the image and by the defaults. Off: none.
[[nodiscard]] HealthCheck resolve(const HealthCheck& wanted, const HealthCheck& image);

// What its check says of a replica.
enum class Health : std::uint8_t {
    None = 0,      // it does not run, or has no check
    Starting = 1,  // runs; the check has not passed yet
    Healthy = 2,
    Unhealthy = 3,  // the check failed `retries` times in a row
    NotReady = 4,   // a readiness probe fails after it has passed; nothing is restarted
};

[[nodiscard]] constexpr bool valid(Health health) {
    return health <= Health::NotReady;
}

// What only newer nodes know.
[[nodiscard]] constexpr Health if_unknown(Health /*health*/) {
    return Health::None;
}

}  // namespace shoal::job
