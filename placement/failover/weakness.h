// What would keep a service down after the loss of a node, and how to remove it.
#pragma once

#include "placement/model/copy_index.h"
#include "placement/model/view.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

struct Weakness {
    std::string code{};  // docs/reference/commands.md lists the codes
    std::string detail{};
    std::string
        fix{};  // a command, a line of the service in its Compose file, or an agent's setting
};

// The node would decline a replica of the job for that reason.
[[nodiscard]] Weakness declined_by(const View& view, const NodeId& node, const job::Spec& spec,
                                   const Reason& reason);

// A replica of the job fits on the node only when tasks of these batches have ended.
[[nodiscard]] Weakness behind_batches(const View& view, const NodeId& node, const job::Spec& spec,
                                      const std::set<std::string>& batches);

// Too few nodes would remain, and the first two arguments say for what.
[[nodiscard]] Weakness too_few_nodes(std::string code, std::string detail, const View& view);

inline constexpr const char* kAutomaticTakeover = "x-shoal: {on_volume_node_loss: standby}";

// If the job has only anonymous volumes, the advice also names the setting for a cache.
[[nodiscard]] Weakness without_standby(const job::Spec& spec);

// The volume is a cache or a directory of the system, which standbys exclude.
[[nodiscard]] Weakness never_copied(const View& view, const std::string& job,
                                    const VolumeId& volume);

// Kept copies take the disk space that a standby of the group needs for its rounds or replicas.
[[nodiscard]] std::optional<Weakness> crowded_standby(const View& view, const GroupRecord& group);

// The standby's rounds fail or are late, so a takeover loses more writes the longer that lasts.
[[nodiscard]] std::optional<Weakness> stale_standby(const View& view, const GroupRecord& group,
                                                    const Published<CopyRecord>& copy,
                                                    WallTime now);

// No node could confirm the loss of a volume's holder.
[[nodiscard]] Weakness without_witness(const View& view);

// One for each floating address that no node would serve without that one.
[[nodiscard]] std::vector<Weakness> lost_addresses(const View& view, const NodeId& node);

}  // namespace shoal::placement
