// Runs the post_start or the pre_stop hooks of one container, one after another. The runtime runs a
// hook like a health check, and enforces its timeout.
#pragma once

#include "node/base/time.h"
#include "placement/model/ledger.h"
#include "placement/model/types.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace shoal::placement {

class HookRunner {
public:
    // Starts with the first hook that the promise does not record as passed. `image_check` is kept
    // for the health check that follows the hooks. The promise records only the main container's.
    [[nodiscard]] static HookRunner post_start(const Promise& promise, Instant at,
                                               const HealthCheck& image_check,
                                               const std::string& container = {});
    // Has the hooks of all containers for whose name `runs` returns true.
    [[nodiscard]] static HookRunner pre_stop(const Promise& promise, Instant at,
                                             const std::function<bool(const std::string&)>& runs);

    // Whether a hook is running or has yet to run.
    [[nodiscard]] bool is_active() const { return due_ != kNever; }

    // When the next hook starts, or when the answer to the running one is overdue.
    [[nodiscard]] Instant due() const { return due_; }

    // Starts a hook if one is due, under the number after `last_number`. `limit_ms` shortens the
    // timeout of a pre_stop hook, and 0 abandons those hooks.
    void step(Instant now, const ContainerId& id, std::uint64_t& last_number,
              std::uint32_t limit_ms, Effects& out);

    [[nodiscard]] bool awaits(const CheckReport& report) const {
        return awaited_ != 0 && report.number == awaited_;
    }

    // Takes the result of the running hook. No further hook runs after a failure.
    void finish(Instant now, const CheckReport& report);

    // The number of hooks that have passed.
    [[nodiscard]] std::uint32_t passed() const { return next_; }

    // Empty unless a hook has failed: "post_start hook 1 failed: exited with status 1".
    [[nodiscard]] const StatusText& failure() const { return failure_; }

    [[nodiscard]] const HealthCheck& image_check() const { return image_check_; }

private:
    std::vector<job::ExecHook> hooks_{};
    bool is_pre_stop_ = false;
    std::uint32_t next_ = 0;
    std::uint64_t awaited_ = 0;  // the number of the running hook; 0 if none runs
    Instant due_ = kNever;
    StatusText failure_{};
    HealthCheck image_check_{};
};

}  // namespace shoal::placement
