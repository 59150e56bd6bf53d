// Which job comes first when room is scarce (docs/decisions/scarce-room.md).
#pragma once

#include "placement/model/delays.h"
#include "placement/model/view.h"

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::placement {

// In the order in which jobs of one priority get free room.
enum class WorkClass : std::uint8_t {
    Service,    // also hooks and one-off commands
    Temporary,  // a service with a time to live
    Batch,      // also scheduled runs, and tasks from offers
};

[[nodiscard]] WorkClass work_class(const job::Spec& spec);

// The highest priority among the job, the jobs that depend on it and those that share its volumes.
// A hook and a one-off command have the priority of their service.
[[nodiscard]] std::int32_t effective_priority(const View& view, const job::Spec& spec);

// Whether this change of a job can change the effective priority of any job. Null stands for a job
// that does not exist. The view must have the change already.
[[nodiscard]] bool may_change_priorities(const View& view, const job::Spec* before,
                                         const job::Spec* after);

inline constexpr std::uint32_t kNoHold = UINT32_MAX;

struct Precedence {
    std::int32_t priority = 0;
    WorkClass work = WorkClass::Service;
    std::uint32_t hold = kNoHold;  // its place among the jobs whose volumes are here or are coming
    bool is_down = false;      // It is a service without a healthy replica.
    friend bool operator==(const Precedence&, const Precedence&) = default;

    // The lower key comes first.
    [[nodiscard]] auto key() const {
        return std::tuple{-std::int64_t{priority}, work, hold, !is_down};
    }
};

[[nodiscard]] Precedence precedence_of(const View& view, const job::Spec& spec);

// Jobs with equal precedence keep their order.
void sort_by_precedence(const View& view, std::vector<std::string>& jobs);

// The number of the job's healthy replicas on present nodes.
[[nodiscard]] std::uint32_t count_healthy(const View& view, const std::string& job);

// How much later than a service the job's lost replicas are placed again.
[[nodiscard]] Duration replacement_lag(const View& view, const Delays& delays,
                                       const job::Spec& spec);

}  // namespace shoal::placement
