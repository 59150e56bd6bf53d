// Room answers how many CPUs a replica could get on a machine without rearranging anything.
#pragma once

#include "chaos/operator/declared.h"

#include <cstdint>

namespace shoal::chaos::ops {

// Whose room counts as available, beside the free room.
struct Reclaim {
    bool lower_priorities = false;
    bool ending_tasks = false;
};

[[nodiscard]] bool may_run_on(const World& world, const DeclaredJob& job, Host host);

// The result is negative if more is reserved than the machine has.
[[nodiscard]] std::int64_t room_for(const World& world, const Declared& declared,
                                    const DeclaredJob& job, Host host, Reclaim reclaim);

// The wanted slots that have neither a container on that side nor a result.
[[nodiscard]] std::vector<std::uint32_t> missing_slots(const World& world, const DeclaredJob& job,
                                                       const Side& side, std::uint32_t wanted);

}  // namespace shoal::chaos::ops
