// Follows and aborts the release of a project, which the cluster carries out.
#pragma once

#include "cli/frame/context.h"
#include "cli/jobs/settling.h"

namespace shoal::cli {

struct RolloutId {
    std::string project{};
    std::string id{};  // the submission that has started it; empty: the project's newest
};

Outcome<api::Rollout> fetch_rollout(Context& context, const RolloutId& rollout);

// Whether the cluster has ended the release for a reason that the state of its jobs does not show.
[[nodiscard]] bool has_broken_off(const api::Rollout& rollout);

// The failure of such a release. `if_late` is the exit code if it was rolled back at its deadline.
[[nodiscard]] Failure rollout_failure(Context& context, const std::string& project,
                                      const api::Rollout& rollout, Exit if_late);

// Makes the release fail unless it has ended, and waits until it has an outcome.
Outcome<api::Rollout> end_rollout(Context& context, const RolloutId& rollout);

// Waits until the jobs that the cluster has rolled back run their earlier versions.
Outcome<Exit> wait_for_recovery(Context& context, const api::Rollout& rollout);

// Judges the wait for a rollback. If it timed out or was interrupted, the rollback continues.
[[nodiscard]] Outcome<bool> is_recovery_complete(const Outcome<Exit>& waited);

// A further line for an error, if the cluster may still roll the release back.
[[nodiscard]] std::string describe_open_rollout(const std::string& project,
                                                const api::Rollout& rollout);

// Continues "was rolled back" if that is not true of all jobs.
[[nodiscard]] std::string describe_paused_jobs(const std::string& project,
                                               const api::Rollout& rollout);

}  // namespace shoal::cli
