// Callers that find replicas in a registry keep their lists for a while. So a new replica stays on
// trial until it has registered, and the one that it replaces lingers. See handover.md.
#pragma once

#include "placement/executor/executor.h"

namespace shoal::placement {

// None of this is stored. After a restart of the agent, it follows from the claims.
struct CallerState {
    SelfRegistration registered{};
    bool must_register = false;
    SelfRegistration::Names expected{};  // what the predecessor has registered
    Instant trial_ends = kNever;
    std::optional<Instant> linger_ends{};
};

// Acts for one replica during one input.
class Executor::Callers {
public:
    // The executor must have a promise for `id`.
    Callers(Executor& executor, Instant now, const ContainerId& id, Effects& out);

    // Continues the waits of the promises from before this agent started.
    static void restore_all(Executor& executor, Instant now, Effects& out);

    void awarded();
    void registered(const SelfRegistration& what);

    // The replica has become healthy. Returns what it waits for, or else `detail`.
    [[nodiscard]] StatusText begin_trial(const StatusText& detail);
    void end_trial_if_due();

    // The replica is about to stop. Returns its status text.
    [[nodiscard]] StatusText begin_linger(StopReason reason);
    // Returns true if the stop has to wait, and arranges the next attempt.
    bool lingers();

private:
    void restore_linger(const Claim& told);
    void read_predecessor();
    [[nodiscard]] bool has_registered() const;
    [[nodiscard]] bool is_registered_as_failing() const;
    [[nodiscard]] bool has_lost_its_client() const;
    [[nodiscard]] std::uint32_t linger_ms(StopReason reason) const;
    [[nodiscard]] bool must_stop_now(StopReason reason) const;
    [[nodiscard]] bool is_listed_by_another_job() const;
    [[nodiscard]] bool has_alternative() const;

    Executor& executor_;
    const View& view_;
    Instant now_;
    ContainerId id_;
    Effects& out_;
    const Promise& promise_;
    Run& run_;
    CallerState& state_;
};

}  // namespace shoal::placement
