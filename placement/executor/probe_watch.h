// Schedules the probes of one running container, and turns their results into its verdicts.
//
// A failure counts at most once in each interval, and not before the first interval has passed. A
// container therefore has at least `retries` intervals to start. Until a startup or readiness probe
// has passed for the first time, it is repeated sooner. A check that could not be run is ignored.
#pragma once

#include "node/base/time.h"
#include "placement/model/types.h"

#include <cstdint>
#include <string>
#include <vector>

namespace shoal::placement {

class ProbeWatch {
public:
    // Selects the probes of `container`. `before` is Healthy or NotReady for an adopted container
    // whose replica had that health, and Starting otherwise.
    void begin(Instant now, const Template& pod, const std::string& container, Health before);

    // Runs no more checks. The verdicts remain.
    void suspend();

    [[nodiscard]] Instant due() const;

    // Requests the checks that are due, under the numbers after `last_number`.
    void step(Instant now, const ContainerId& id, std::uint64_t& last_number, Effects& out);

    // Returns false if the report does not answer a check of these probes.
    bool answer(Instant now, const CheckReport& report);

    [[nodiscard]] bool has_started() const;

    // Why the container is not ready: "readiness probe has not passed yet". Empty if it is ready.
    [[nodiscard]] StatusText obstacle() const;

    // Why the container has to be restarted: "liveness probe failed 3 times". Otherwise empty.
    [[nodiscard]] const StatusText& failure() const { return failure_; }

private:
    struct State {
        job::Probe probe{};
        bool passes = false;
        bool never_fails = false;
        bool has_passed = false;  // at any time
        std::uint32_t successes = 0;
        std::uint32_t failures = 0;
        std::uint64_t awaited = 0;  // the number of the running check; 0 if none runs
        Instant asked_at{};
        Instant counts_at{};  // the failure of an earlier check does not count
        Instant due = kNever;
        std::string output{};
    };

    [[nodiscard]] bool is_active(const State& state) const;
    void failed(Instant now, State& state, const std::string& output);

    std::vector<State> states_{};
    Instant since_{};
    StatusText failure_{};
};

}  // namespace shoal::placement
