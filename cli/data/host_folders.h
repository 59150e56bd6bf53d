// Folders of the host that containers write to.
//
// Such a folder is on one node, and what is in it nowhere else. So it becomes a volume that this
// node holds: its replicas run there alone, and wait for the node if it is away. The first command
// that names the folder gives it to the node it speaks to. Later ones find it, from any machine.
//
// Where agents allow the folder to all jobs (`--allow-bind`), it is mounted on whatever node a
// replica runs on.
#pragma once

#include "cli/frame/context.h"
#include "node/job/mounts.h"

#include <string>
#include <vector>

namespace shoal::cli {

// Whether the node that is asked first runs on this machine, and takes the word of whoever asks.
[[nodiscard]] bool asks_this_machine(const Context& context);

struct HostFolder {
    std::string volume{};  // "shop.data"
    std::string path{};
    std::string node{};  // that has it; empty: nobody yet
    bool moved = false;  // Its data is in an ordinary volume or a copy now, and `path` is stale.
    bool idle = false;   // No job mounts it, so its owner may have deleted or replaced it.

    [[nodiscard]] bool is_new() const { return node.empty() && !moved; }
};

// In whose name folders are found again: a project has its own, and paths below `base` are the same
// on every machine that has the project. Those of `shoal run` belong to the node it speaks to.
struct FolderOwner {
    std::string project{};
    std::string base{};
};

// The volume a folder counts for: "shop.data" for "data" below the project's folder, else
// "shop.-srv-data".
[[nodiscard]] std::string folder_volume(const FolderOwner& owner, const std::string& path);

// A file that a container has written to stays where it is, though it is not empty any more and
// would be handed over now. `travelling`: what the job has copies of. Returns the paths that are
// still copied.
Outcome<std::vector<std::string>> keep_written_files(Context& context,
                                                     const std::vector<job::Mount>& travelling,
                                                     const FolderOwner& owner, Json& job);

// Makes volumes of the folders these jobs mount, where no agent allows them to all.
Outcome<std::vector<HostFolder>> settle_folders(Context& context, std::vector<Json>& jobs,
                                                FolderOwner owner);

// Has the node that is asked keep those that nobody has. It makes those that are missing. Idle
// ones continue with whatever their path has now.
Outcome<void> give_folders(Context& context, const std::vector<HostFolder>& folders);

}  // namespace shoal::cli
