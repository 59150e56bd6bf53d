// What a service mounts: its `volumes`, with what the file declares of them.
#pragma once

#include "node/compose/files.h"
#include "node/compose/loader/findings.h"
#include "node/compose/yaml/reading.h"
#include "node/job/files.h"
#include "node/job/mounts.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::compose {

// The service whose mounts are read, and what they may refer to.
struct MountPlace {
    std::string project{};
    std::string service{};
    const Value& root;  // the whole file
    const FileReader& read;
    const StatusReader& status;
    const FolderReader& list;
    std::string directory{};               // that the file is in, absolute; empty: unknown
    std::string home{};                    // what '~' is
    const std::set<std::string>& written;  // see written_places()
    const std::vector<Path>& ignored;      // see left_out_on_request()
};

// An empty subdirectory of a copied directory is a read-only tmpfs with this mode.
inline constexpr std::uint32_t kEmptyDirectoryMode = 0555;

struct Mounts {
    std::vector<job::Mount> mounts{};
    std::vector<job::File> files{};  // of this machine, handed over as they are now
    std::vector<Finding> refused{};  // by what they say, not by their key
    std::vector<Problem> remarks{};
    std::set<std::string> separate{};      // the volumes that replicas are meant not to share
    std::vector<job::Mount> travelling{};  // the mounts whose content was copied into `files`
};

[[nodiscard]] Mounts read_mounts(const Value& service, const MountPlace& place, Problems& problems);

}  // namespace shoal::compose
