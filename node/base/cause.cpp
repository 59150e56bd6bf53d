#include "node/base/cause.h"

#include <algorithm>
#include <array>

namespace shoal {
namespace {

constexpr auto kCauseWords = std::to_array<std::string_view>({
    "",
    "other",
    "adopted",
    "completed",
    "exited",
    "out-of-memory",
    "start-failed",
    "image-unavailable",
    "port-in-use",
    "check-failed",
    "probe-failed",
    "post-start-failed",
    "pre-stop-failed",
    "reload-failed",
    "volume-unavailable",
    "run-in-progress",
    "constraint-unmet",
    "node-leaving",
    "no-such-route",
    "no-such-job",
    "no-such-value",
    "no-such-transfer",
    "already-exists",
    "token-refused",
    "relay-broken",
    "node-excluded",
    "rate-limited",
    "preparing",
    "not-listening",
    "probation",
    "deadline-exceeded",
    "aborted",
    "older-node",
    "registering",
    "unregistered",
    "lingering",
    "takeover-pending",
    "companion-failed",
    "queued",
    "room-kept",
    "preempted",
    "companion-stopped",
    "outcome-unknown",
});
static_assert(Cause{kCauseWords.size() - 1} == Cause::OutcomeUnknown);

}  // namespace

bool valid(Cause cause) {
    return static_cast<std::size_t>(cause) < kCauseWords.size();
}

Cause if_unknown(Cause /*cause*/) {
    return Cause::Other;
}

std::string_view to_string(Cause cause) {
    return kCauseWords.at(static_cast<std::size_t>(cause));
}

Cause parse_cause(std::string_view word) {
    const auto* found = std::ranges::find(kCauseWords, word);
    return found == kCauseWords.end() ? Cause::Other
                                      : static_cast<Cause>(found - kCauseWords.begin());
}

}  // namespace shoal
