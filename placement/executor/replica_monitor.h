// The executor's timing of one replica during a release: how long it is on trial, how long it is
// monitored, and whether a failure counts against the release (a "stumble").
#pragma once

#include "node/base/time.h"
#include "placement/model/ledger.h"
#include "placement/model/view.h"

#include <algorithm>
#include <string>

namespace shoal::placement {

// How long a replica that has just become healthy must stay so before the one that it replaces
// stops. It is 0 unless other replicas of its job still run another template.
[[nodiscard]] Duration trial_length(const View& view, const job::Spec& running);

// The least trial of a replica without a health check. It is healthy before it listens, so if it
// moves a shared port from another node, the replica there serves for a moment longer.
[[nodiscard]] Duration unchecked_trial_length(const View& view, const Promise& promise);

class ReplicaMonitor {
public:
    // The replica has become healthy.
    void begin(Instant now, const View& view, const job::Spec& running);

    // It is not healthy any more.
    void suspend() { ends_ = probation_ends_ = kNever; }

    // A new replica that has crashed is on probation until it has been healthy for a minute.
    void put_on_probation() { is_on_probation_ = true; }

    [[nodiscard]] bool is_on_probation() const { return is_on_probation_; }

    [[nodiscard]] Instant probation_ends() const { return probation_ends_; }

    // Returns true if the monitor period or the probation has ended now.
    bool expire(Instant now);

    // The replica has exited, turned unhealthy or failed to start, and its node is not at fault.
    // `is_final`: the node does not start it again.
    void fail(const View& view, const job::Spec& running, const StatusText& why, bool is_final);

    // Takes over the failure that a claim from before the agent's restart reports.
    void restore(const Claim* published, const job::Spec& running);

    [[nodiscard]] Instant due() const { return std::min(ends_, probation_ends_); }

    [[nodiscard]] bool is_running() const { return due() != kNever; }

    // The first failure that counted; empty if none did.
    [[nodiscard]] const StatusText& stumble() const { return stumble_; }

private:
    Instant ends_ = kNever;
    Instant probation_ends_ = kNever;
    bool is_on_probation_ = false;
    bool has_passed_ = false;  // the replica was healthy for a whole monitor period
    StatusText stumble_{};
};

}  // namespace shoal::placement
