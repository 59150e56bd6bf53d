// Which snapshots of a repository are current, and which have expired. Every list is newest first.
#pragma once

#include "node/host/features/backups/restic.h"

#include <set>
#include <string>
#include <vector>

namespace shoal::host::backup {

// The value of Snapshot::order() for a new snapshot. It is at least `least`.
[[nodiscard]] std::int64_t next_order(const std::vector<Snapshot>& known, std::int64_t least);

// The IDs of the backups whose data another lineage has displaced, as on the losing side of a
// partition. `present` is the tag "since" of the existing volume, or empty.
[[nodiscard]] std::set<std::string> displaced_backups(const std::vector<Snapshot>& known,
                                                      const std::string& present);

// The restic command that applies the retention after `made`. It is empty if nothing can expire.
[[nodiscard]] Words retention_command(const std::vector<Snapshot>& known, const Snapshot& made,
                                      const job::BackupOptions& options);

// The value of an export's tag "uses" for a pinned image.
[[nodiscard]] std::string image_mark(const std::string& image);

// The IDs of the exports and images of one cluster that are to be removed now. `images` are in use.
[[nodiscard]] Words expired_exports(const std::vector<Snapshot>& own,
                                    const std::set<std::string>& images, WallTime now);

}  // namespace shoal::host::backup
