// The directories of copies and indexes. `root` is the directory of the volumes. Except for the
// first four, these functions block.
#pragma once

#include "node/base/result.h"
#include "placement/model/copy_types.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::host::copies {

using placement::CopyId;
using Volumes = std::vector<job::VolumeId>;

[[nodiscard]] std::string absolute_root(const std::string& root);
[[nodiscard]] std::string copies_path(const std::string& root);
[[nodiscard]] std::string copy_path(const std::string& root, CopyId copy);
[[nodiscard]] std::string copy_path(const std::string& root, CopyId copy,
                                    const job::VolumeId& volume);

// Creates the parent of all copies, which only its owner can enter.
[[nodiscard]] Result<void> make_copies_directory(const std::string& root);

// Its directories count as untouched, so the next start gives them the image's owner and mode.
[[nodiscard]] Result<void> make_empty_copy(const std::string& root, CopyId copy,
                                           const Volumes& ids);

// Both can be repeated after a crash. Data that is in their way becomes the new copy `spare`.
[[nodiscard]] Result<void> set_aside(const std::string& root, CopyId copy, const Volumes& ids,
                                     CopyId spare);
[[nodiscard]] Result<void> install(const std::string& root, CopyId copy, const Volumes& ids,
                                   CopyId spare);

struct FoundCopy {
    CopyId id = 0;
    Volumes volumes{};
    bool displaced = false;  // It was a `spare`, and may not be marked as complete yet.
};

// True if the copy is known to have no volume.
[[nodiscard]] bool is_empty_copy(const std::string& root, CopyId copy);

// The copies that have at least one volume.
[[nodiscard]] std::vector<FoundCopy> list_copies(const std::string& root);

// Returns the directory for the index and the spool of one copy. `local_copy` may be empty.
[[nodiscard]] Result<std::string> make_index(const std::string& root, const std::string& name,
                                             const Volumes& ids, const std::string& local_copy);
[[nodiscard]] Result<void> remove_indexes_of(const std::string& root, const job::VolumeId& volume);
// Keeps the wanted indexes and those whose local copy exists. Returns true if any is left.
[[nodiscard]] bool prune_indexes(const std::string& root, const std::set<std::string>& wanted);

// Renames the directory into a copy that is registered as kept, at the latest by the next start.
[[nodiscard]] Result<void> keep_as_copy(const std::string& root, const std::string& directory,
                                        CopyId copy, const job::VolumeId& id);

// The directory that make_index() creates.
[[nodiscard]] std::string index_path(const std::string& root, const std::string& name);

}  // namespace shoal::host::copies
