// The directories of volumes. Nothing is kept in memory: the disk says which there are.
#pragma once

#include "node/base/result.h"
#include "node/job/mounts.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace shoal::host::volumes {

[[nodiscard]] std::string path_of(const std::string& root, const job::VolumeId& id);

// The file beside the directory that repeats the volume's record (identity.h).
[[nodiscard]] std::string record_path_of(const std::string& root, const job::VolumeId& id);

[[nodiscard]] std::vector<std::string> names_in(const std::string& folder);

// Also true for a folder of the host that is away, as with a disk that is not mounted: nothing else
// may take its place.
[[nodiscard]] bool is_there(const std::string& root, const job::VolumeId& id);

// Where the folder is that counts for the volume; empty: it is one of shoal's own.
[[nodiscard]] std::string linked_to(const std::string& root, const job::VolumeId& id);

// True if the volume is as make() leaves an empty one: no files, and the same owner and mode.
[[nodiscard]] bool is_untouched(const std::string& root, const job::VolumeId& id);

// The place of the volume for Disks, so that work on it is done in order.
[[nodiscard]] std::string place_of(const job::VolumeId& id);

// Lists the volumes below `root`, in order, and removes what was left half made.
[[nodiscard]] std::vector<job::VolumeId> list(const std::string& root);

// Puts the first content into an empty folder.
using Fill = std::function<Result<void>(const std::string& folder)>;

// There already: left as it is.
[[nodiscard]] Result<void> make(const std::string& root, const job::VolumeId& id, const Fill& fill);

// Lets the folder `path` of the host count for the volume, and makes it if it is missing.
[[nodiscard]] Result<void> link(const std::string& root, const job::VolumeId& id,
                                const std::string& path);

// Moves the directory out of the way at once, so that the name is free again. empty() deletes the
// content. A folder of the host stays, with all that is in it.
[[nodiscard]] Result<void> remove(const std::string& root, const job::VolumeId& id);

// The same for any other directory below `root`.
[[nodiscard]] Result<void> discard(const std::string& root, const std::string& path);

// Deletes the content of removed volumes, which may take long.
void empty(const std::string& root);

struct Size {
    std::uint64_t bytes = 0;
    bool whole = true;  // false: there are more files than were looked at
};

// On disk. Looks at so many files at most, since it is asked in passing.
[[nodiscard]] Size size_of(const std::string& root, const job::VolumeId& id);
[[nodiscard]] Size size_of(const std::string& directory);

}  // namespace shoal::host::volumes
