// The driver of one agent: the only place that reads a clock and steps it.
//
// The law, numbered as in node/agent/agent.h: (1) wait for a packet, a finished job, a request or
// the wakeup; (2) read the clock once; (3) step with exactly one input; (4) carry out the effects
// in order; (5) arm the timer for wakeup(); (6) back to 1. All of it on the one thread that runs
// `loop`. An input or an effect that throws is dropped and logged; the others have their turn.
#pragma once

#include "node/agent/recording.h"
#include "node/host/core/recorder.h"
#include "node/platform/sys/alarm.h"
#include "node/platform/sys/clock.h"
#include "node/platform/view/cluster_view.h"

#include <asio/io_context.hpp>

#include <deque>
#include <functional>
#include <memory>
#include <optional>

namespace shoal::host {

class Machine {
public:
    // Carries out one effect. May post work, never calls back into step() itself.
    using CarryOut = std::function<void(const agent::Effect&)>;

    struct Birth {
        NodeId self{};
        std::uint64_t boot = 0;
        std::uint64_t seed = 0;
        Snapshot rows{};
    };

    // `signer` must outlive the machine.
    Machine(asio::io_context& loop, const Clock& clock, Birth birth, const Signer& signer,
            CarryOut carry_out, std::optional<Recorder> recorder);
    ~Machine();
    Machine(const Machine&) = delete;
    Machine& operator=(const Machine&) = delete;

    // Steps 2 to 5. Safe to call from within carry_out: the input waits its turn.
    void feed(agent::Input input);

    // No more steps; what is queued is dropped.
    void stop();

    [[nodiscard]] const ClusterView& cluster() const { return cluster_; }

private:
    static constexpr std::chrono::seconds kAfterFailure{1};

    void step(const agent::Input& input);
    void arm(Instant earliest);

    const Clock& clock_;
    agent::RecordingSigner recording_signer_;
    std::optional<Recorder> recorder_;
    std::unique_ptr<agent::Agent> agent_;
    ClusterView cluster_;
    CarryOut carry_out_;
    Alarm alarm_;
    Instant armed_for_ = kNever;
    Instant last_ = Instant::min();
    std::deque<agent::Input> waiting_;
    bool stepping_ = false;
    bool stopped_ = false;
};

}  // namespace shoal::host
