// What runs in a namespace of containerd.
#pragma once

#include "node/containerd/client/client.h"

#include <string>
#include <vector>

namespace shoal::host::ctrd {

// The tasks of these containers, and all others there are. From 1.7 on, containerd leaves tasks out
// of its list that do not answer in time. So each missing one is asked for by its name before it
// counts as gone. If it does not answer even then, its state is unknown.
[[nodiscard]] Awaitable<Result<std::vector<Task>>> tasks_of(
    const Client& client, const std::vector<ContainerRecord>& records);

// Waits until the program of a started container runs, a second at most. For some milliseconds its
// process is still runc, and a signal that comes then is lost or ends runc.
[[nodiscard]] Awaitable<void> begun(const Client& client, std::string id);

// The containers for which runc has a directory. It does not ask containerd.
[[nodiscard]] std::vector<std::string> known_to_runc(const std::string& runc_root,
                                                     const std::string& name_space);

}  // namespace shoal::host::ctrd
