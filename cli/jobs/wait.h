// Waits until jobs reach their desired state; shared by `run`, `scale` and `job apply --wait`.
//
// The wait succeeds when every replica has stayed healthy for a while (cli/jobs/settling.h) and no
// release awaits its verdict. It fails early if a release fails or is paused, if a replica keeps
// crashing, or if no node can run it and --timeout is not set. A replica that is queued or was
// preempted is waited for. The jobs are kept in every case.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/rollout.h"
#include "cli/jobs/settling.h"

#include <chrono>
#include <cstdint>
#include <vector>

namespace shoal::cli {

// Placing a replica takes a moment, so a command explains only a longer wait.
inline constexpr std::chrono::milliseconds kExplainAfter{2'000};
// A command stops waiting after this time if no node bids.
inline constexpr std::chrono::milliseconds kHopeless{10'000};

enum class Ending : std::uint8_t {
    One,       // the job as it is at the end is the command's answer
    List,      // the jobs are, as a list
    Project,   // so are they, and what comes next the command says itself
    Remarks,   // the command has answered already; what comes now is for people alone
    Recovery,  // a release has failed, so only the progress is shown
};

// Shows what happens, then what runs where, then the verdict. With `rollout`, it also waits for
// what that release has deferred, and fails if the cluster ends the release.
Outcome<Exit> wait_until_settled(Context& context, const std::vector<Awaited>& jobs, Ending ending,
                                 const std::optional<RolloutId>& rollout = {});

// The time that a command waits, as the deadline of a release that rolls back.
[[nodiscard]] std::uint32_t default_deadline_ms(const Context& context);

inline constexpr const char* kWaitTimedOut = "wait-timed-out";

// Whether only the command's time has run out. The release goes on then.
[[nodiscard]] inline bool has_timed_out(const Failure& failure) {
    return failure.code == kWaitTimedOut;
}

}  // namespace shoal::cli
