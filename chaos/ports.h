// Published ports in the simulator: which jobs have some, and who may have one beside whom.
#pragma once

#include "chaos/world.h"

#include <optional>

namespace shoal::chaos {

// Gives a job of the workload its ports, as the node that accepts it would mark them.
void add_ports(job::Spec& spec);

// S43: a container that runs on the machine and has a port that `id` must not have beside it.
[[nodiscard]] std::optional<placement::ContainerId> rival_for_ports(
    const Machine& machine, const placement::ContainerId& id, const job::Template& container);

// S43: a container that runs on the machine at a chosen port that this template names.
[[nodiscard]] std::optional<placement::ContainerId> holder_of_chosen_port(
    const Machine& machine, const job::Template& container);

}  // namespace shoal::chaos
