// The steps of a chain: which of their runs belong together, which step failed first, and which
// steps a resumed run repeats. See ../../controllers/runs.md.
#pragma once

#include "placement/model/run_record.h"
#include "placement/model/view.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

// Runs with the same SHOAL_RUN_TIME are attempts at the same work. Returns the newest attempt
// before the run `before_ms`, or null.
[[nodiscard]] const RunRecord* last_attempt(
    const std::vector<RunRecord>& runs, std::int64_t for_ms,
    std::int64_t before_ms = std::numeric_limits<std::int64_t>::max());

// Returns the newest run that has failed and has no later attempt, or null.
[[nodiscard]] const RunRecord* last_failed_run(const std::vector<RunRecord>& runs);

// Returns a volume of the step, or of its dependencies, whose takeover may have lost writes of this
// completed run. The run then no longer counts for later steps.
[[nodiscard]] std::optional<VolumeId> lost_writes(const View& view, const job::Spec& step,
                                                  const RunRecord& run);

// Returns the run, among the `runs` of a step, that serves the run of a later step. Null means
// that the step has yet to start.
[[nodiscard]] const RunRecord* run_of_step(const View& view, const job::Spec& step,
                                           const std::vector<RunRecord>& runs,
                                           const job::LatestRun& later);

// Whether a resumed run must not start the step, because the step may have completed and the user
// has not agreed to repeat it.
[[nodiscard]] bool lacks_record(const std::vector<RunRecord>& runs, std::int64_t for_ms,
                                job::Resume resume);

struct StepRun {
    std::string job{};
    const RunRecord* run = nullptr;
};

// Follows the failed dependencies of a run to the step of its project that failed first. Returns
// the argument if there is no such dependency.
[[nodiscard]] StepRun first_failure(const View& view, StepRun step);

struct ChainStep {
    const job::Spec* spec = nullptr;
    const RunRecord* run = nullptr;  // the last attempt; null if there is no record
    bool is_resumed = false;         // a resumed run of the last step starts this step
};

// Returns the steps of the chain that ends with `last`, each after its dependencies.
[[nodiscard]] std::vector<ChainStep> chain_steps(const View& view, const job::Spec& last,
                                                 std::int64_t for_ms);

}  // namespace shoal::placement
