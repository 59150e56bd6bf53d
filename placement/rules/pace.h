// The update settings that apply to a job now, and what the failures of its new replicas amount to.
#pragma once

#include "node/base/time.h"
#include "placement/model/view.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace shoal::placement {

// The job's `update` or `rollback`, with the defaults filled in.
struct Pace {
    bool is_rollback = false;
    bool is_configured = false;          // the job sets at least one of the settings
    std::optional<std::size_t> batch{};  // replicas at a time; nothing: a quarter
    bool stop_first = false;
    Duration delay{};
    Duration monitor{};
    std::uint32_t max_failure_ratio = 0;  // of job::kRatioOne
};

[[nodiscard]] Pace update_pace(const job::Spec& spec);
[[nodiscard]] Pace rollback_pace(const job::Spec& spec);

// The pace of a rollback while one is under way, and otherwise that of an update, also for moves.
[[nodiscard]] Pace pace_of(const View& view, const job::Spec& spec);

// Whether a present node still runs or stops a replica of an outdated template.
[[nodiscard]] bool has_outdated_replicas(const View& view, const job::Spec& spec);

// Whether failures of the replicas in force are counted: for a verdict, or for a rollback's
// `failure_action`.
[[nodiscard]] bool counts_stumbles(const View& view, const job::Spec& spec, const Pace& pace);

struct Stumbles {
    std::optional<Held> first{};  // one of the replicas that failed while they were monitored
    bool too_many = false;        // more than `max_failure_ratio` allows
};

[[nodiscard]] Stumbles stumbles_of(const View& view, const job::Spec& spec, const Pace& pace);

}  // namespace shoal::placement
