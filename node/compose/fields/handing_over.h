// Files and folders beside the Compose file that containers only read. They travel within the job,
// as they are now and with their owners and modes, so that a service finds them on whichever node
// it runs.
#pragma once

#include "node/compose/yaml/reading.h"
#include "node/job/files.h"
#include "node/job/mounts.h"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace shoal::compose {

// The files beside the Compose file.
struct Beside {
    const FileReader& read;
    const StatusReader& status;
    const FolderReader& list;
};

class HandingOver {
public:
    explicit HandingOver(Beside from) : from_(from) {}

    struct Handed {
        std::vector<job::File> files{};
        bool is_folder = false;
        std::vector<std::string> empty_directories{};  // by their paths in the container
    };

    // What the mount's source is, if it may travel: it is there, and all of the service together
    // stays small. Nothing: it has to be mounted where it is.
    [[nodiscard]] std::optional<Handed> take(const job::Mount& mount);

private:
    [[nodiscard]] std::optional<job::File> file_at(const std::string& path, std::string target);
    [[nodiscard]] bool has_room(const std::vector<job::File>& files) const;

    Beside from_;
    std::size_t bytes_ = 0;
    std::size_t count_ = 0;
};

}  // namespace shoal::compose
