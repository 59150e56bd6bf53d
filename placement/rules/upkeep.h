// Until a replica of a new version has been healthy, lost and drained replicas are replaced with
// the last good version. Such a replacement runs beside the new replica of its slot.
#pragma once

#include "placement/model/view.h"

#include <cstdint>
#include <string>

namespace shoal::placement {

// Whether the job has a last good template, and that generation is newer and not proven.
[[nodiscard]] bool is_after_last_good(const View& view, const std::string& job,
                                      std::uint64_t template_gen);

// If neither of two replicas of a slot does, they may run beside each other with its volumes.
[[nodiscard]] bool writes_to_volume(const job::Spec& spec);

// Whether a replica of this template is healthy, or was before its readiness or its node failed.
[[nodiscard]] bool has_been_healthy(const View& view, const job::Spec& spec);

// Whether the replica runs a template after the last good one, and is not healthy yet.
[[nodiscard]] bool is_untried(const View& view, const Claim& claim);

[[nodiscard]] bool is_being_drained(const View& view, const NodeId& node);

[[nodiscard]] bool needs_upkeep(const View& view, const job::Spec& spec);

// Whether the slot's volume was moved or replaced since the job's release began. That stops the old
// replica, which leaves no claim.
[[nodiscard]] bool has_stopped_for_volume(const View& view, const job::Spec& spec,
                                          std::uint32_t index);

// Whether the slot has had a replica, and may get one of the last good version now.
[[nodiscard]] bool is_kept_up(const View& view, const job::Spec& spec, std::uint32_t index);

// Whether this node is drained, and its replica is untried while another node serves the slot.
[[nodiscard]] bool only_delays_drain(const View& view, const Claim& ours);

// Whether the awarded replica and `other` do not compete for their slot, because one of them keeps
// up the last good version and the other tries the new one.
[[nodiscard]] bool runs_beside(const View& view, const job::Spec& awarded,
                               const AwardedSlot& wanted, const Claim& other);

}  // namespace shoal::placement
