// The job that is in force follows from the job as a user wrote it and from its note.
#pragma once

#include "placement/model/job_words.h"
#include "placement/model/note.h"

#include <cstdint>
#include <memory>

namespace shoal::placement {

enum class ReleasePhase : std::uint8_t {
    None,        // the job has no last good template, and its updates get no verdict
    Unproven,    // the new template has no verdict yet
    Proven,      // it is the good one from now on
    Failed,      // it is still in force, but replaces nothing further
    RolledBack,  // it has failed, and the last good template is in force
    Reverted,    // a user has written the last good template again
};

struct ReleaseView {
    ReleasePhase phase = ReleasePhase::None;
    // The job with its last good template, while the phase is Unproven or Failed.
    std::shared_ptr<const job::Spec> fallback{};
    // The version that the outcome of its project's release may still put in force.
    std::shared_ptr<const job::Spec> alternative{};
    bool retires = false;  // That release removes or stops the job.

    [[nodiscard]] bool is_going_back() const {
        return phase == ReleasePhase::RolledBack || phase == ReleasePhase::Reverted;
    }
};

struct InForce {
    job::Spec spec{};  // without `before`
    ReleaseView release{};
};

[[nodiscard]] InForce in_force(const job::Spec& wish, const Note& note);

// Returns the verdict on the job's own template, or null.
[[nodiscard]] const ReleaseVerdict* verdict_on(const job::Spec& spec, const Note& note);

}  // namespace shoal::placement
