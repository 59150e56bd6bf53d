// What the accepting node, the coordinator and the executor do differently for a job with a
// trigger.
#pragma once

#include "node/base/mutant.h"
#include "placement/model/ledger.h"
#include "placement/model/run_record.h"
#include "placement/model/view.h"

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::placement {

// The exit codes of a replica whose container could not be started, as `docker run` reports it, and
// of one that a reboot has interrupted.
inline constexpr std::int32_t kNotStartedExitCode = 125;
inline constexpr std::int32_t kInterruptedExitCode = 255;

// ---- the accepting node

// Sets Spec::trigger of a job that is about to be written with that generation.
void accept_trigger(job::Spec& spec, const job::Spec* stored, std::uint64_t generation,
                    WallTime now);

[[nodiscard]] inline bool has_pending_request(const job::Spec& spec, const Note& note) {
    return spec.trigger.request.generation > note.requested;
}

// ---- the coordinator

// Whether a replica of the command or of the job's run may be started only once, even if its node
// is lost.
[[nodiscard]] inline bool is_never_repeated(const job::Spec& spec) {
    if (job::runs_at_most_once(spec)) return !SHOAL_MUTANT(RepeatCommand);
    return spec.run.time_ms != 0 && spec.on_partition == OnPartition::Keep;
}

// Whether this node leaves the job's runs to the other side of a network partition.
[[nodiscard]] inline bool leaves_runs_to_others(const View& view, const job::Spec& spec) {
    return job::has_trigger(spec) && spec.on_partition != OnPartition::Run && view.is_cut_off() &&
           !SHOAL_MUTANT(MinorityStartsRuns);
}

// When replicas of the job's run may be placed. After a change of the membership, the previous
// coordinator may have made an award whose claim has not arrived yet.
[[nodiscard]] Instant run_placeable_at(const View& view, const job::Spec& spec);

// Whether the job's run no longer depends on other jobs: it has a replica, or was told not to.
[[nodiscard]] bool is_past_dependencies(const View& view, const job::Spec& spec);

// ---- the executor

// An executor accepts a replica only for the run that its own copy of the note shows in progress,
// and only if the slot has no result yet.
[[nodiscard]] std::optional<Refusal> run_refusal(const View& view, const job::Spec& awarded,
                                                 std::uint32_t index);

// Whether the run of a replica, which was awarded as `placed`, has ended or was cancelled.
[[nodiscard]] bool has_run_ended(const job::Spec& spec, const job::Spec& placed);

// Whether a replica must wait until its claim is on disk. If the agent died before that, the slot
// would look empty while its container runs.
[[nodiscard]] bool awaits_own_claim(const View& view, const Promise& promise);

// These two are about a replica that does not run after a start of the agent. The first tells that
// its run has ended or has another replica in that slot, and the second that it must not be started
// a second time.
[[nodiscard]] bool is_run_taken_over(const View& view, const Promise& promise);
[[nodiscard]] bool was_interrupted(const View& view, const Promise& promise);

}  // namespace shoal::placement
