// An original is a host directory whose data has moved into a volume. Its node records its files
// when it stops using it, and can then tell what a person has edited there. `root` is the directory
// of the volumes. All functions block.
#pragma once

#include "node/host/copies/file_edits.h"
#include "node/job/mounts.h"

namespace shoal::host::copies {

struct OriginalEdits {
    std::string path{};  // empty if this node has no original of the volume
    FileEdits edits{};
};

// Does nothing unless the volume is a host directory. Its containers must have stopped.
void record_original(const std::string& root, const job::VolumeId& id);

// For a volume that was the host directory `path` in another cluster. It records that directory as
// it is now, if it exists here and the volume has no original yet.
void adopt_original(const std::string& root, const job::VolumeId& id, const std::string& path);

// An original that was deleted or emptied has no edits: its owner has cleaned up.
[[nodiscard]] Result<OriginalEdits> edits_of_original(const std::string& root,
                                                      const job::VolumeId& id);

[[nodiscard]] Result<void> dismiss_edits(const std::string& root, const job::VolumeId& id,
                                         const FileEdits& edits);
[[nodiscard]] Result<void> forget_original(const std::string& root, const job::VolumeId& id);

// For the volume's holder. See check_edits() and apply_edits().
[[nodiscard]] Result<void> check_volume_edits(const std::string& root, const job::VolumeId& id,
                                              const FileEdits& edits, bool force);
[[nodiscard]] Result<void> edit_volume(const std::string& root, const job::VolumeId& id,
                                       const FileEdits& edits, bool force);

}  // namespace shoal::host::copies
