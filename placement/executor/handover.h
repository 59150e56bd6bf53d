// What a replica waits for so that replacing another one loses no request: its images before the
// predecessor stops, its route ports before it is healthy, a probation after a crash, and the
// gateways' requests before its own stop signal. See handover.md.
#pragma once

#include "placement/executor/callers.h"
#include "placement/executor/executor.h"
#include "placement/rules/replica_routes.h"

#include <cstdint>
#include <optional>
#include <set>
#include <vector>

namespace shoal::placement {

// None of this is stored. After a restart of the agent, it follows from the replica's claim.
struct HandoverState {
    enum class Wait : std::uint8_t { None, Images, Ports, Requests };

    Wait wait = Wait::None;
    std::uint64_t awaited = 0;  // the number of the running check; 0 if none runs
    Instant deadline = kNever;  // of the wait for ports or requests
    Instant probe_at = kNever;  // when a port is tried next
    // Set for a replica that is started again after a start of the agent, until it has started.
    std::optional<Instant> boot_wait_ends{};
    bool is_new = false;  // its version has yet to show that it works
    bool has_images = false;
    std::uint32_t image_failures = 0;
    bool must_listen = false;
    std::uint16_t probed_port = 0;
    std::set<std::uint16_t> open_ports{};
    ReplicaRoutes routes{};  // as last seen; they outlast the deletion of the job
    CallerState callers{};
};

// Acts for one replica during one input.
class Executor::Handover {
public:
    // The executor must have a promise for `id`.
    Handover(Executor& executor, Instant now, const ContainerId& id, Effects& out);

    void awarded();
    // The promise is from before this agent started.
    void restored();
    // The replica did not run when this agent started, and is about to be started again.
    void begin_boot_wait();
    void refresh_routes();

    // Each of these returns true if the replica has to wait, and arranges the next attempt.
    bool waits_for_dependencies();
    bool waits_for_hook();
    bool waits_for_images();
    bool waits_for_former_writer();
    bool waits_for_ports();

    void probe_port();
    // Ends the trial, the monitor period and the probation if they are due.
    void end_periods();
    // A container of the replica has ended, and will be started again.
    void crashed(const StatusText& why);
    // Returns true if gateways may have requests that the stop signal has to wait for.
    bool begin_stop(StopReason reason);
    // Runs the pre_stop hooks, waits for those requests, and then sends the signal.
    void continue_stop();

    // Returns false if the report answers another check. The replica may have ended otherwise.
    bool checked(const CheckReport& report);

private:
    using Wait = HandoverState::Wait;

    void begin(Wait wait, Instant deadline = kNever);
    void ask(CheckContainer request);
    void images_checked(const CheckReport& report);
    void port_checked(const CheckReport& report);
    bool waits_for_requests();
    void show_closed_port();
    // The replicas of other jobs from which this one takes a volume.
    [[nodiscard]] std::vector<const Promise*> former_writers() const;
    // A replica of another job that has taken, or may be giving up, a volume of this one; or null.
    [[nodiscard]] const Promise* rival_writer() const;
    [[nodiscard]] bool needs_images_first() const;
    [[nodiscard]] std::uint16_t closed_port() const;

    Executor& executor_;
    const View& view_;
    Instant now_;
    ContainerId id_;
    Effects& out_;
    const Promise& promise_;
    Run& run_;
    HandoverState& state_;
};

}  // namespace shoal::placement
