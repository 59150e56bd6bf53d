// Keeps jobs away from members that do not know all of their fields
// (docs/decisions/older-nodes.md).
#pragma once

#include "node/base/id.h"
#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shoal::placement {

// Follows the name of a node in an explanation.
inline constexpr std::string_view kNeedsUpgrade = "needs an upgrade of shoal to run this job";

// The seal from which the results of a large batch may be packed.
inline constexpr std::uint32_t kPackedResultsLevel = 6;

// The level that a node needs for the job. It is 0 if no member is older.
[[nodiscard]] std::uint32_t level_needed(const View& view, const std::string& job);

// Whether the node may neither get replicas of the job nor coordinate it.
[[nodiscard]] bool is_too_old(const View& view, const NodeId& node, const std::string& job);

// Whether the job is sealed against the node. Only that is a reason to move a replica away.
[[nodiscard]] bool cannot_read(const View& view, const NodeId& node, const std::string& job);

// Whether nodes may pack the job's results (node/agent/result_keeper.h). That needs a large batch
// that is sealed against the nodes that cannot read packs, and would run its tasks again.
[[nodiscard]] bool packs_results(const View& view, const std::string& job);

// Returns the form in which the job is stored: sealed if it has to be, else unchanged. Returns
// nothing if it needs a seal and is too large for one.
[[nodiscard]] std::optional<job::Spec> stored_form(const View& view, const job::Spec& spec);

}  // namespace shoal::placement
