// The invariants of releases that hold at every step (S78, S80 to S84, L33), for the job "web". It
// also makes versions fail late. Images whose names begin with "good" never fail.
#pragma once

#include "chaos/cluster.h"
#include "chaos/oracles.h"

#include <optional>

namespace shoal::chaos {

inline constexpr const char* kReleasedJob = "web";

// What a story has arranged so far.
struct ReleaseExpectations {
    bool never_overlaps = false;   // the job stops first, and no node is lost
    bool keeps_new_data = false;   // a bad version has used the volume, and nobody has gone back
    bool stays_failed = false;     // every node knows the verdict, and nobody writes the job
    std::optional<Host> spares{};  // the host on which the image "late" does not fail
};

class ReleaseOracle final : public Observer {
public:
    ReleaseOracle(Cluster& cluster, Oracles& oracles) : cluster_(cluster), oracles_(oracles) {}

    [[nodiscard]] ReleaseExpectations& expects() { return expects_; }

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override;

private:
    void check_verdict(const Machine& machine, const job::Spec& wish);
    void fall_ill_later(Instant now, Host host, const placement::ContainerId& id);

    Cluster& cluster_;
    Oracles& oracles_;
    ReleaseExpectations expects_{};
};

}  // namespace shoal::chaos
