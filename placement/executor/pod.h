// The containers of one replica of a pod: which of them starts or stops next, and what their
// reports mean for the replica. The executor probes and restarts the main container, as for any
// other job. This class does so for the others.
#pragma once

#include "node/base/time.h"
#include "placement/executor/hook_runner.h"
#include "placement/executor/probe_watch.h"
#include "placement/model/ledger.h"
#include "placement/model/types.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::placement {

struct ExecutorConfig;
struct View;

// What one step of a pod reads, and what results from it.
struct PodStep {
    Instant now;
    Promise& promise;
    const View& view;
    const ExecutorConfig& config;
    bool is_main_ready;  // before this step
    std::uint64_t& last_check;
    std::function<std::string()> start_obstacle;  // returns why the node may not start the job
    Effects& out;
    std::optional<ContainerReport> report{};  // about the replica
    std::vector<StatusText> restarts{};       // why each container will be started again
    bool has_changed_promise = false;
    bool has_crash_loop = false;  // one of those containers has failed too often in a row
};

// Notes in the promise that a companion has exited, if its own restart policy leaves it stopped.
// Returns true if so, and the promise then has to be written.
[[nodiscard]] bool record_final_exit(Promise& promise, const ContainerReport& report);

class Pod {
public:
    explicit Pod(const Promise& promise);

    // Takes over a container that runs. For `before`, see ProbeWatch::begin().
    void adopt(const std::string& name, Health before, PodStep& step);

    // Starts the main container, after those before it that have not had their turn yet.
    void start() { wants_main_ = has_begun_ = true; }

    // Stops the main container, or the init container that it waits for. The others keep running.
    void interrupt(StopReason reason, PodStep& step);

    // No container is started or probed after this call.
    void halt() { is_halted_ = true; }

    // Stops all containers, releases the network, and then reports the replica as gone. A second
    // call repeats the requests that have no answer.
    void stop(StopReason reason, std::uint32_t grace_ms, PodStep& step);

    void reported(const ContainerReport& report, PodStep& step);
    void checked(const CheckReport& report, PodStep& step);
    // Does what is due. It follows each of the calls above.
    void advance(PodStep& step);

    [[nodiscard]] Instant due(bool is_main_ready) const;

    [[nodiscard]] bool is_gone() const { return is_gone_; }

    [[nodiscard]] bool has_containers() const;
    [[nodiscard]] bool runs(const std::string& name) const;
    [[nodiscard]] bool runs_init_container() const;

    // What the main container waits for, and whether that is an image.
    [[nodiscard]] StatusText progress() const { return member_status(members_[next_]); }

    [[nodiscard]] bool is_pulling() const { return members_[next_].phase == Phase::Pulling; }

    // Why a sidecar or a companion keeps the replica from being ready; empty if none does.
    [[nodiscard]] StatusText obstacle() const;

    // The result of a replica whose main container has exited with 0 for good. It names a companion
    // that has not completed, and is a failure if that one must complete.
    [[nodiscard]] ContainerReport result_of(ContainerReport report) const;

private:
    enum class Phase : std::uint8_t { Down, Starting, Pulling, Running, Stopping, Done };

    struct Member {
        std::string name{};
        job::ContainerRole role = job::ContainerRole::Companion;  // not used for the main container
        std::vector<std::size_t> after{};  // the members that must be ready before it starts
        bool must_complete = false;
        Phase phase = Phase::Down;
        bool has_failed = false;  // it is Done, although it has not succeeded
        Instant act_at{};         // when it may start again, or when its stop is requested again
        Instant since{};          // when it began to run
        std::uint32_t fast_failures = 0;
        StatusText detail{};  // what it pulls, why it is being stopped, or how it has ended
        HookRunner hooks{};
        ProbeWatch probes{};

        [[nodiscard]] bool is_up() const { return phase != Phase::Down && phase != Phase::Done; }

        [[nodiscard]] bool is_init() const { return role == job::ContainerRole::Init; }
    };

    struct Shutdown {
        StopReason reason{};
        Instant deadline = kNever;
        Duration least_grace{};
        bool releases_network = false;
    };

    [[nodiscard]] std::size_t index_of(const std::string& name);
    [[nodiscard]] bool may_start(std::size_t index, bool is_main_ready) const;
    // Whether an additional container that has ended is never started again.
    [[nodiscard]] bool is_finished(std::size_t index, std::optional<std::int32_t> own_exit_code,
                                   const job::Spec& spec) const;
    // Whether something waits for the companion to be healthy, and its probes have yet to pass.
    [[nodiscard]] bool owes_health(std::size_t index, const PodStep& step) const;
    [[nodiscard]] static StatusText member_status(const Member& member);
    void launch(std::size_t index, PodStep& step);
    void now_runs(std::size_t index, Health before, PodStep& step);
    void ended(std::size_t index, const ContainerReport& report, PodStep& step);
    void continue_shutdown(bool repeats, PodStep& step);
    static void back_off(Member& member, PodStep& step);
    static void stop_alone(Member& member, StopReason reason, PodStep& step);

    std::vector<Member> members_;  // in the order in which they start
    std::size_t main_ = 0;
    std::size_t next_ = 0;     // the containers before it have had their turn; at most main_
    bool wants_main_ = false;  // from start() until the replica is reported as ended
    bool has_begun_ = false;   // false while an agent that has restarted may not start anything
    bool is_halted_ = false;
    bool is_gone_ = false;
    std::optional<Shutdown> shutdown_{};
};

}  // namespace shoal::placement
