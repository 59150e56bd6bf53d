// When a standby copy becomes current without a request.
#pragma once

#include "placement/model/copy_records.h"
#include "placement/model/view.h"

#include <optional>
#include <string>

namespace shoal::placement {

// For how long a check of a copy or of the default gateway counts.
inline constexpr Duration kCopyCheckLasts = std::chrono::seconds{5};

// The standby that would take over, and what it knows.
struct TakeoverStep {
    const View& view;
    NodeId standby{};
    Instant now{};
    WallTime wall{};
};

struct TakeoverVerdict {
    bool allowed = false;
    bool needs_gateway = false;  // nobody has confirmed the loss, so this node checks its own link
    std::string obstacle{};      // why a takeover that the jobs want does not happen
    Duration patience{};         // how much longer than usual it must have been allowed
    bool lacks_witnesses = false;  // the obstacle is that the holder may still be running
};

// `fresh_at` is the start of the copy's last round, if that was since the agent started.
[[nodiscard]] TakeoverVerdict judge_takeover(const TakeoverStep& step, const CopyRecord& copy,
                                             std::optional<Instant> fresh_at);

// How long a takeover must have been allowed. Standbys with a newer round go first.
[[nodiscard]] Duration takeover_delay(const View& view, const CopyRecord& copy,
                                      const TakeoverVerdict& verdict);

// For a holder that has started: true while a standby may have taken over without its knowledge.
[[nodiscard]] bool may_have_missed_takeover(const View& view, const GroupRecord& group,
                                            Instant now);

}  // namespace shoal::placement
