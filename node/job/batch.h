// The fields of jobs that run to completion: when they run, and how their replicas are run.
//
// A batch runs each of its replicas until it succeeds or has used up its retries. A job with a
// trigger (a schedule, or a manual start) is a batch that does not run when it is submitted.
#pragma once

#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/job/time_zone.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

struct Spec;

// What happens to a tick while the previous run is in progress.
enum class Concurrency : std::uint8_t { Forbid = 0, Queue = 1, Replace = 2 };

[[nodiscard]] constexpr bool valid(Concurrency policy) {
    return policy <= Concurrency::Replace;
}

// What happens to ticks that passed while no node could start them.
enum class MissedFires : std::uint8_t { One = 0, Skip = 1 };

[[nodiscard]] constexpr bool valid(MissedFires policy) {
    return policy <= MissedFires::Skip;
}

// Whether a user may start a run. The last two values are `triggers.manual: true` and `false` of a
// Compose file.
enum class ManualStart : std::uint8_t { Allowed = 0, Only = 1, Forbidden = 2 };

[[nodiscard]] constexpr bool valid(ManualStart policy) {
    return policy <= ManualStart::Forbidden;
}

struct Schedule {
    std::string cron{};
    std::string timezone{kUtc};
    Concurrency concurrency = Concurrency::Forbid;
    MissedFires missed_fires = MissedFires::One;
    ZoneTable offsets{};  // of `timezone`; set by the accepting node
    Rest rest{};
    friend bool operator==(const Schedule&, const Schedule&) = default;
};

auto fields(Is<Schedule> auto& v) {
    return std::tie(v.cron, v.timezone, v.concurrency, v.missed_fires, v.offsets, v.rest);
}

// The number of completions is Spec::replicas.
struct BatchOptions {
    bool enabled = false;           // implied by each other option, and by a trigger
    std::uint32_t parallelism = 0;  // 0: all replicas at once
    std::uint32_t retries = 0;      // of each replica
    std::uint32_t timeout_ms = 0;   // of each attempt; 0: none
    Rest rest{};
    friend bool operator==(const BatchOptions&, const BatchOptions&) = default;
};

auto fields(Is<BatchOptions> auto& v) {
    return std::tie(v.enabled, v.parallelism, v.retries, v.timeout_ms, v.rest);
}

inline constexpr std::size_t kSchedulesMax = 16;
inline constexpr std::uint32_t kBatchRetriesMax = 100;

[[nodiscard]] bool has_trigger(const Spec& spec);
[[nodiscard]] bool is_batch(const Spec& spec);

// Whether the job is a command of `run --rm` or `run-service` that has no retries.
[[nodiscard]] bool runs_at_most_once(const Spec& spec);

// Whether the job has a trigger and is stopped. A global job is stopped with 0 replicas, too.
[[nodiscard]] bool is_suspended(const Spec& spec);

// Whether a change needs new replicas even if the template is the same: the job becomes a batch or
// stops being one, or the batch's work is divided among another number of replicas.
[[nodiscard]] bool changes_batch(const Spec& before, const Spec& after);

[[nodiscard]] Result<void> validate_batch(const Spec& spec);

struct ScheduledTick {
    UnixSeconds time = 0;
    const Schedule* schedule = nullptr;  // the first one that is due then; it points into the list
};

// These look at all schedules of a job, and return nothing if it has none.
[[nodiscard]] std::optional<ScheduledTick> next_tick(const std::vector<Schedule>& schedules,
                                                     UnixSeconds after);
[[nodiscard]] std::optional<ScheduledTick> latest_tick(const std::vector<Schedule>& schedules,
                                                       UnixSeconds at_or_before);

}  // namespace shoal::job
