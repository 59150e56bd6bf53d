// Tells which containers have written to their logs, so that the silent ones cost nothing.
#pragma once

#include "node/os/descriptor.h"
#include "node/runtime/logs/page.h"

#include <map>
#include <string>

namespace shoal::host::logs {

class FolderWatch {
public:
    // Reports the next change in the folder, once. Returns false if the kernel refuses the watch.
    [[nodiscard]] bool watch(const placement::ContainerId& id, const std::string& folder);
    void forget(const placement::ContainerId& id);

    // Adds the containers whose folders have changed. It does not block.
    void take_changes(Containers& out);

private:
    os::Descriptor inotify_;
    std::map<int, placement::ContainerId> containers_;  // by watch descriptor
    std::map<placement::ContainerId, int> watches_;
};

}  // namespace shoal::host::logs
