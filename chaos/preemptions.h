// Priorities as the invariants compute them, without any of the rules of placement/rules.
#pragma once

#include "chaos/world.h"

#include <cstdint>
#include <map>
#include <utility>

namespace shoal::chaos {

// The highest priority among the job and all jobs that need it or share a volume with it.
[[nodiscard]] std::int32_t priority_in(const placement::View& view, const job::Spec& spec);

// The preemptions of one disk.
class Preemptions {
public:
    // Call after each step that may have made a promise. A job that has changed in that step may
    // have had another priority at the award.
    void note(const Machine& m, bool has_map_changed);

    // S9: whether a promise on the disk names the replica, and its job has a higher priority or had
    // one at the award.
    [[nodiscard]] bool is_victim(const Machine& m, const placement::ContainerId& id) const;

private:
    // By the tokens of a promise and of its victim.
    std::map<std::pair<std::uint64_t, std::uint64_t>, bool> outranked_at_award_;
};

}  // namespace shoal::chaos
