// Ends all containers of this node, because its host shuts down or the package is removed.
//
// Containers that are stopped here must start again later: a database that exits with status 0 has
// not run to its end. So this happens while no agent runs, and leaves what a power cut leaves:
// records without tasks, which the next agent starts again. Containers that had ended by themselves
// are left as they are.
#pragma once

#include "node/base/result.h"

#include <chrono>
#include <functional>
#include <string>

namespace shoal::host::ctrd {

struct Parting {
    std::string socket{};                        // of containerd
    std::string name_space{};                    // of this node, in containerd
    std::string runc_root{};                     // as in Settings
    std::string checks_root{};                   // as in Settings
    std::string agent_socket{};                  // where its agent would answer
    std::chrono::milliseconds patience{10'000};  // with a containerd that does not answer
    // After this time from the beginning, no replica waits for its dependents any more.
    std::chrono::milliseconds order_limit{30'000};
};

// Each container runs its pre_stop hooks, and then gets its own stop signal and its own grace, and
// is killed after that. A replica stops after those that depend on it, and the containers of a pod
// in their usual order. It blocks until the last is gone. `tell` gets lines for a log: among them
// the containers that had to be killed. Conflict: the agent runs. Unavailable: containerd does not
// answer, and something may run.
[[nodiscard]] Result<void> end_containers(const Parting& parting,
                                          const std::function<void(const std::string&)>& tell);

}  // namespace shoal::host::ctrd
