// How far one job of a project's release is, according to its claims and its verdict.
#pragma once

#include "placement/model/view.h"

namespace shoal::placement {

enum class MemberState : std::uint8_t {
    Rolling,
    Running,  // It is a migration or a batch, and is at work.
    Held,     // It is paused, or its canaries wait for their promotion.
    Ready,
    Failed,
    Replaced,  // Another write has taken it out of the release.
};

// "rolling", "running", "held", "ready", "failed" or "replaced"
[[nodiscard]] std::string_view to_string(MemberState state);

struct MemberProgress {
    MemberState state = MemberState::Rolling;
    std::uint32_t wanted = 0;
    std::uint32_t ready = 0;
    // A job without a verdict of its own must stay ready this long, with the same `starts`.
    Duration monitor{};
    std::uint64_t starts = 0;
    ReleaseVerdict failure{};
    std::string downloads{};  // It changes while new replicas receive their images.
    friend bool operator==(const MemberProgress&, const MemberProgress&) = default;
};

// `release` is the name of the release.
[[nodiscard]] MemberProgress member_progress(const View& view, const std::string& release,
                                             const ReleaseMember& member);

// Whether the slot has a replica of the job's template that has passed its trial and its monitor
// period, or has completed.
[[nodiscard]] bool has_proven_replica(const View& view, const job::Spec& spec, std::uint32_t index);

// A verdict that the job's template has failed.
[[nodiscard]] ReleaseVerdict failed_verdict(const View& view, const job::Spec& spec,
                                            const StatusText& why);
// The same because of that replica, which may be one of a hook job.
[[nodiscard]] ReleaseVerdict failed_verdict(const View& view, const job::Spec& spec,
                                            const Held& replica, const StatusText& why);

// How many members are present, including this node.
[[nodiscard]] inline std::uint32_t members_seen(const View& view) {
    return static_cast<std::uint32_t>(view.present_peers) + 1;
}

}  // namespace shoal::placement
