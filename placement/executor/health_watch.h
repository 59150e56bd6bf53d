// When to ask a running replica whether it is well, and what its answers amount to.
//
// One check runs at a time. Until the first one passes, checks come more often, and failures within
// the start period, or within the first interval, do not count. So a program that is slow to start
// is unhealthy no sooner than under Docker, and healthy as soon as its check passes. A check that
// could not be run (the runtime was away) says nothing.
//
// A replica that writes data stays starting until its first pass, however often it fails. It may be
// a database that recovers, and a restart would begin the recovery again.
//
// A replica that an agent adopts as healthy may be a later run than the journal describes, because
// a full disk does not record restarts. If it fails before it has passed once, it is treated as
// starting, with a start period that begins at the adoption.
#pragma once

#include "node/base/time.h"
#include "placement/model/container.h"
#include "placement/model/job_words.h"

#include <cstdint>
#include <string>

namespace shoal::placement {

class HealthWatch {
public:
    // The replica runs from now on. `check`: from resolve(). `was_well`: it was healthy before this
    // agent started.
    void begin(Instant now, const HealthCheck& check, bool was_well, bool writes_data = false);
    // Runs no more checks; the health stays as it is.
    void rest();
    // The replica has ended. What its last check said is kept.
    void end();
    // The replica has reloaded its files. It stays healthy, and its next check is due at `when`.
    void confirm_at(Instant when);

    // Whether it counts as healthy although no check has passed since the reload.
    [[nodiscard]] bool awaits_confirmation() const {
        return is_unconfirmed_ && health_ == Health::Healthy;
    }

    [[nodiscard]] bool active() const { return health_ != Health::None; }

    [[nodiscard]] Health health() const { return health_; }

    // Whether the check has passed since begin().
    [[nodiscard]] bool has_passed() const { return has_passed_; }

    [[nodiscard]] const HealthCheck& check() const { return check_; }

    // When the next check is due, or the answer to the last one overdue.
    [[nodiscard]] Instant due() const { return due_; }

    // True if a check is due: it is to be run now, under this number.
    [[nodiscard]] bool ask(Instant now, std::uint64_t number);

    // False if this does not answer the check that is under way; nothing changes then.
    bool answer(Instant now, std::uint64_t number, CheckOutcome outcome, const std::string& output);

    // Failures in a row that counted.
    [[nodiscard]] std::uint32_t failures() const { return failures_; }

    // What the last check that could be run said.
    [[nodiscard]] const std::string& output() const { return output_; }

private:
    void failed();
    [[nodiscard]] Duration pause(Instant now) const;

    HealthCheck check_{};
    Health health_ = Health::None;
    bool has_passed_ = false;  // since begin()
    bool may_be_recovering_ = false;
    bool is_unconfirmed_ = false;
    Instant since_{};
    Instant asked_at_{};
    Instant due_ = kNever;
    std::uint64_t asked_ = 0;  // the number of the check under way; 0: none
    std::uint32_t failures_ = 0;
    std::string output_{};
};

}  // namespace shoal::placement
