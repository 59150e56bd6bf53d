// Which replicas of a node are stopped to make room for a job with a higher priority.
#pragma once

#include "placement/model/container.h"
#include "placement/model/view.h"

#include <vector>

namespace shoal::placement {

struct Promise;

// A replica that holds room on the node.
struct Occupant {
    ContainerId id{};
    Resources need{};
    bool is_stopping = false;
    WallTime started{};
};

// Whether replicas of the job `other` may be stopped for the job `spec`.
[[nodiscard]] bool may_preempt(const View& view, const job::Spec& spec, Preemption scope,
                               const std::string& other);

// True if the replica has preempted others, and its predecessor has failed with the same template.
// If it keeps failing too, another node is no cure, and would only bring further victims. Ask at
// the award, because the predecessor's claim ends when the replica is healthy for a moment.
[[nodiscard]] bool would_preempt_again(const View& view, const Promise& promise);

struct VictimChoice {
    std::vector<Occupant> victims{};  // empty if all that may be stopped would not be enough
    Harm harm{};
};

// Frees `lack` with replicas that are stopping anyway, then with those of the lowest priority, and
// among these the youngest. Those with volumes and a job's last healthy replica come last. No
// victim is superfluous.
[[nodiscard]] VictimChoice choose_victims(const View& view, const job::Spec& spec, Preemption scope,
                                          std::vector<Occupant> occupants, Resources lack);

}  // namespace shoal::placement
