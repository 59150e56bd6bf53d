// Whether and when a standby copy becomes current without a request. The standby, the forecast, the
// status and the waiting commands all ask judge_takeover().
#pragma once

#include "placement/model/copy_records.h"
#include "placement/model/view.h"

#include <cstddef>
#include <optional>
#include <string>

namespace shoal::placement {

// For how long a check of a copy or of the default gateway counts.
inline constexpr Duration kCopyCheckLasts = std::chrono::seconds{5};
// After a partition has healed, the holder needs a moment to refute its death.
inline constexpr Duration kTakeoverSettles = std::chrono::seconds{2};

// The observations that only the standby can make.
struct StandbyObservations {
    Instant now{};
    WallTime wall{};
    std::optional<Instant> fresh_at{};  // the start of its last round, if this agent has fetched it
    Instant deaf_until{};               // Until then, it could not have heard the holder.
    bool is_link_down = false;
    std::optional<Instant> link_up_since{};  // Its default gateway has answered ever since.
};

struct TakeoverVerdict {
    Instant due = kNever;        // when the takeover is allowed, if nothing changes
    bool needs_gateway = false;  // nobody can confirm the loss, so the standby checks its own link
    std::string obstacle{};      // why a takeover that the jobs want does not happen
    bool lacks_witnesses = false;  // the obstacle is that the holder may still be running
    Duration patience{};           // how long the holder must have been lost
    bool awaits_reboot = false;    // the patience is that for a holder that has shut down
    Duration confirmation{};       // how much longer than usual it must have been allowed

    [[nodiscard]] bool is_expected() const { return due != kNever; }

    // When takeover_delay() begins. Its time to settle overlaps with the patience.
    [[nodiscard]] Instant delay_begins() const { return due - kTakeoverSettles; }
};

// Without `observed`, the obstacle that the standby has published stands for its observations.
[[nodiscard]] TakeoverVerdict judge_takeover(const View& view, const NodeId& standby,
                                             const CopyRecord& copy,
                                             const std::optional<StandbyObservations>& observed);

// The evidence that the remaining nodes have of a holder's loss.
struct LossEvidence {
    Standing standing = Standing::Dead;
    bool left_out = false;  // see PeerChanged
    std::size_t members = 0;
    bool has_majority = false;
};

// The part of the verdict that depends on the members alone. It is empty if the loss is certain
// enough, and otherwise says why the holder may still be running.
[[nodiscard]] std::string doubt_about_loss(const LossEvidence& loss,
                                           const job::StandbyOptions& options);

// How long the verdict must have stood. Standbys with a newer round go first.
[[nodiscard]] Duration takeover_delay(const View& view, const CopyRecord& copy,
                                      const TakeoverVerdict& verdict);

// For a holder that has started: true while a standby may have taken over without its knowledge.
[[nodiscard]] bool may_have_missed_takeover(const View& view, const GroupRecord& group,
                                            Instant now);

}  // namespace shoal::placement
