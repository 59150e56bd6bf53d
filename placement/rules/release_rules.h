// What a release means for the coordinator and the executor: which template a slot gets, and which
// replicas are stopped. All of these are functions of the view.
#pragma once

#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/rules/pace.h"
#include "placement/rules/rollout.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

// ---- for the coordinator

struct RolloutRules {
    Pace pace{};
    // Every slot keeps the template that it has. Empty slots and moves get the last good one.
    bool held = false;
    bool tolerates = false;  // some new replicas have failed, and the rollout goes on without them
    bool halted = false;     // too many have, and the verdict is not in the view yet
    std::uint32_t canaries = 0;  // so many of the lowest slots get a canary
    bool upkeep = false;         // only lost and drained replicas are replaced (upkeep.h)
};

[[nodiscard]] RolloutRules rollout_rules(const View& view, const job::Spec& spec);

// Whether the new template waits for the jobs that it depends on while an earlier one runs.
// Then the release is held too, so that lost replicas are replaced.
[[nodiscard]] bool waits_with_fallback(const View& view, const job::Spec& spec);

// The job as a new replica of that slot gets it while the release is held: with the last good
// template, unless a newer one has used a volume of the slot.
[[nodiscard]] const job::Spec& held_template(const View& view, const job::Spec& spec,
                                             std::uint32_t index);

// The job as these replicas get it. They all have the same Need::fallback.
[[nodiscard]] const job::Spec& spec_to_place(const View& view, const std::string& name,
                                             const std::vector<Need>& needs);

// Ends the event of an award with the last good template.
inline constexpr std::string_view kWithFallback = " with the last good version";

// Whether a present node is still stopping a replica of the slot.
[[nodiscard]] bool is_being_vacated(const View& view, const SlotId& slot);

// Whether the replica lingers, or is stopping after that. Its room is worth waiting for, because
// callers would lose calls if the next replica stopped first.
[[nodiscard]] bool frees_room_late(const View& view, const Claim& claim);
[[nodiscard]] bool awaits_late_room(const View& view, const std::string& job);

// ---- for the executor

// Whether the awarded template is one that the slot must not get. `spec` is the job in force.
[[nodiscard]] bool is_stale_template(const View& view, const job::Spec& spec,
                                     const job::Spec& awarded, std::uint32_t index);

// False if a rollback has made the old replica current again, and its successor outdated.
[[nodiscard]] bool may_replace(const View& view, const Claim& successor, const Claim& old);

// Whether the replica that this one replaces on another node has not stopped yet.
[[nodiscard]] bool predecessor_runs(const View& view, const Promise& promise);

// The reason to stop this node's replica `ours` for the sake of a release, if there is one.
[[nodiscard]] std::optional<StopReason> release_stop_reason(const View& view, const Claim& ours);

// Whether new connections can go to another replica while this one waits for its stop signal.
[[nodiscard]] bool can_hand_over_traffic(const View& view, const Promise& promise);

// Records in a volume that a replica of this template has used it.
void mark_opened(const View& view, const job::Spec& running, VolumeRecord& record);

}  // namespace shoal::placement
