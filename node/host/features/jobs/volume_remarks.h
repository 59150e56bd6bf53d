// What `ps`, `explain` and `status` say about volumes that are unavailable or exist twice.
#pragma once

#include "node/api/warning.h"
#include "node/job/spec.h"
#include "node/platform/view/cluster_view.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::host {

// True if the node's agent has stopped after the drain for a shutdown of its host.
[[nodiscard]] bool has_shut_down(const ClusterView& cluster, const NodeId& node);

// Why a replica lacks a volume, or can start only on a node that is away or drained; or empty.
[[nodiscard]] std::string volume_away(const ClusterView& agent, const std::string& job,
                                      std::uint32_t index);

// What the replacement of a running replica waits for because of its volumes; empty if nothing.
[[nodiscard]] std::string update_obstacle(const placement::View& view, const job::Spec& spec,
                                          std::uint32_t index);

// Returns the remark, followed by a sentence for each stale copy of the job's volumes.
[[nodiscard]] std::string with_stale_copies(const ClusterView& cluster, const job::Spec& spec,
                                            std::string remark);

// One sentence for each stale copy of a volume that a job mounts, and for each missing volume.
[[nodiscard]] api::Warnings volume_warnings(const ClusterView& cluster);

// True if no node can start the replica until a person provides or gathers its volumes.
[[nodiscard]] bool lacks_volumes(const placement::View& view, const job::Spec& spec,
                                 std::uint32_t index);

// True if a move or a takeover is about to provide a volume of the replica.
[[nodiscard]] bool awaits_volumes(const placement::View& view, const job::Spec& spec,
                                  std::uint32_t index);

}  // namespace shoal::host
