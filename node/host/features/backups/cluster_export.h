// The repository TARGET/cluster: what a new cluster needs besides the volumes.
#pragma once

#include "node/host/features/backups/actions.h"
#include "placement/model/rebalance_setting.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::host::backup {

struct ClusterExport {
    std::vector<job::Spec> jobs{};          // ready to be submitted to a new cluster
    std::map<std::string, Blob> entries{};  // of the shared map
    std::set<VolumeId> volumes{};           // all that have data, with or without a backup
    std::set<std::string> images{};         // pinned; those that no registry has
    Words origins{};                        // see Target
    Words notes{};                          // what a restore leaves out
    Words isolated{};  // the other jobs had legacy access under an earlier release
    std::optional<placement::RebalanceSetting> rebalance{};
};

// `known` are the snapshots of the repository, and `saved` have just been backed up. An image is
// saved only once.
[[nodiscard]] Result<void> export_cluster(const Task& task, const std::vector<Snapshot>& known,
                                          const std::vector<VolumeId>& saved);
// The volumes of that cluster that have ever been backed up to the target.
[[nodiscard]] std::set<VolumeId> listed_volumes(const std::vector<Snapshot>& known,
                                                const std::string& cluster);
// The job without the state of its releases and runs.
[[nodiscard]] job::Spec portable_job(job::Spec spec);
[[nodiscard]] std::string encode_export(const ClusterExport& state);
[[nodiscard]] Result<ClusterExport> parse_export(const std::string& text);
[[nodiscard]] Result<ClusterExport> read_export(const Task& task, const Snapshot& snapshot);

// The newest export of each other cluster.
[[nodiscard]] std::vector<Snapshot> other_exports(const Task& task,
                                                  const std::vector<Snapshot>& known);
[[nodiscard]] std::string describe_export(const Snapshot& snapshot);

// image_export.cpp
[[nodiscard]] Result<void> export_image(const Task& task, const std::string& image);
[[nodiscard]] Result<void> import_image(const Task& task, const std::string& image,
                                        const std::vector<Snapshot>& known);

// An entry of the cluster state as a backup has it. A secret has only the value that is in use.
[[nodiscard]] Blob portable_entry(const ClusterView& cluster, const std::string& key,
                                  const Blob& body);

}  // namespace shoal::host::backup
