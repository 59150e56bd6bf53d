// The node's own side of the market: bids for slots, keeps the promises it makes, runs them, and is
// the only one that ever stops them.
//
// What always holds between steps:
//   - a container is started only for a promise that is on disk;
//   - a container is stopped only for a StopReason that is true in this node's view, and silence is
//     none;
//   - what is awarded never exceeds the ledger's capacity, once its victims have ended;
//   - a promise has exactly one run.
#pragma once

#include "node/base/random.h"
#include "node/base/time.h"
#include "placement/executor/health_watch.h"
#include "placement/executor/hook_runner.h"
#include "placement/executor/image_shelf.h"
#include "placement/executor/probe_watch.h"
#include "placement/executor/replica_monitor.h"
#include "placement/executor/tickets.h"
#include "placement/executor/waiting_line.h"
#include "placement/model/agenda.h"
#include "placement/model/ledger.h"
#include "placement/model/types.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::placement {

class Pod;
struct HandoverState;

struct ExecutorConfig {
    Duration ticket_life = std::chrono::seconds{5};
    Duration backoff_min = std::chrono::milliseconds{100};
    Duration backoff_max = std::chrono::minutes{5};
    Duration stable_after = std::chrono::seconds{10};  // then earlier failures are forgotten
    std::uint32_t fast_failures_max = 5;               // then the slot goes back to the coordinator
    Duration linger = std::chrono::seconds{5};         // before it gives way to a healthy winner
    Duration handover = std::chrono::seconds{1};     // from leaving the catalog to the stop signal
    Duration stop_retry = std::chrono::seconds{30};  // a stop without an answer is asked again
    Duration journal_retry = std::chrono::seconds{1};  // the end of a promise is written again
    Duration say_again = std::chrono::seconds{10};     // claims for which the log had no room
    Duration disk_distrust =
        std::chrono::seconds{2};  // no bids after the journal refused a promise
    Duration boot_patience = std::chrono::minutes{2};  // with dependencies that are starting
    std::size_t tickets_max = 4096;
    Ledger::PortRange ports{};
};

class Executor {
public:
    Executor(const View& view, const ExecutorConfig& config, Random random, const Snapshot& rows);
    ~Executor();

    void start(const Start& start, Effects& out);
    void listed(Instant now, const std::vector<ContainerReport>& containers, Effects& out);
    void settled(Instant now, Effects& out);
    void may_restart(Instant now, Effects& out);
    void reported(Instant now, const ContainerReport& report, Effects& out);
    void checked(Instant now, const CheckReport& report, Effects& out);
    void registered(Instant now, const SelfRegistrations& all, Effects& out);

    // Why the runtime starts nothing; empty: it starts containers again.
    void troubled(const std::string& why) { trouble_ = why; }

    void job_changed(Instant now, const std::string& job, Effects& out);
    void claims_changed(Instant now, const SlotId& slot, Effects& out);
    // The store shows us a claim of our own.
    void own_claim_seen(const ClaimSeen& seen, Effects& out);
    void claim_refused(Instant now, const ContainerId& id);
    // Another node may count as the holder of the volume now.
    void volume_moved(Instant now, const VolumeId& id, Effects& out);
    void own_volume_seen(const VolumeSeen& seen, Effects& out) const;
    void remove_volume(const DeleteVolume& order, Effects& out);
    void set_volume_expiry(const VolumeId& id, WallTime expires, Effects& out);
    void volume_examined(const VolumeExamined& seen, Effects& out);
    // This node's database has gone back in time, and its volumes may have done so too.
    void mark_rewound(const std::vector<VolumeId>& volumes, Effects& out);
    // The folder `path` of this host is the volume from now on.
    void hold_volume(const VolumeId& id, const std::string& path, Effects& out);
    void set_facts(Instant now, const NodeFacts& facts, Effects& out);
    void roster_changed(Instant now, Effects& out);
    void asked(Instant now, const BidRequest& request, NodeId from, Effects& out);
    void awarded(Instant now, const Award& award, NodeId from, Effects& out);
    void persisted(Instant now, Token token, Effects& out);
    void persist_failed(Instant now, Token token, Effects& out);
    void restart(Instant now, const ContainerId& id, Effects& out);
    void drain(Instant now, const Drain& drain, Effects& out);
    void tick(Instant now, Effects& out);
    // No member remembers the job any more: forget its epochs, too.
    void forget(const std::string& job, Effects& out);

    // These are for the Reloader (reload/reloader.h). The last four require a promise.
    [[nodiscard]] std::uint64_t next_check_number() { return ++last_check_; }

    [[nodiscard]] std::optional<Claim> running_claim(const ContainerId& id) const;
    Token mark_files(const ContainerId& id, std::uint32_t signal, Effects& out);
    void take_template(Instant now, const ContainerId& id, const job::Before& target, Effects& out);
    void show_reload(const ContainerId& id, ReloadStatus status, Effects& out);

    [[nodiscard]] const ReloadStatus& reload_status(const ContainerId& id) const {
        return runs_.find(id)->reload;
    }

    // These are for the CopyMachine (copies/copy_machine.h), which writes the ledger rows itself.
    [[nodiscard]] Token next_token() { return ++last_token_; }

    [[nodiscard]] bool may_be_mounted(const VolumeId& id) const;
    [[nodiscard]] bool has_running_container(const VolumeId& id) const;
    void record_volume(const VolumeId& id, const std::optional<VolumeRecord>& record, Effects& out);

    void set_wall(WallTime wall) { wall_ = wall; }

    void set_low_disk(std::string which) { low_.disk = std::move(which); }

    void set_low_log(bool low) { low_.log = low; }

    void set_unwell(bool unwell) { unwell_ = unwell; }

    void set_gateway(const GatewayPorts& gateway) { ledger_.set_gateway(gateway); }

    [[nodiscard]] ImageShelf& images() { return images_; }

    [[nodiscard]] WaitingLine& line() { return line_; }

    [[nodiscard]] const WaitingLine& line() const { return line_; }

    [[nodiscard]] Instant wakeup() const;

    [[nodiscard]] const Ledger& ledger() const { return ledger_; }

    [[nodiscard]] const VolumeBook& volumes() const { return volumes_; }

    // How often a replica was looked at because it was due.
    [[nodiscard]] std::uint64_t looks() const { return looks_; }

    // The replica's newest claim, which the view shows only when it is on disk.
    [[nodiscard]] std::optional<Claim> own_claim(const ContainerId& id) const;

    // True if the promise is on disk, and not still being written.
    [[nodiscard]] bool is_synced(const ContainerId& id) const;

private:
    class Supervisor;  // pods/supervisor.h
    class Handover;    // handover.h
    class Callers;     // callers.h
    class Admission;   // admission.h

    // How a promise is doing.
    struct Run {
        Run();
        ~Run();

        // When the promise needs attention next, should nothing change before.
        [[nodiscard]] Instant due() const;
        // What its health check and its probes amount to.
        [[nodiscard]] Health health(const Template& container) const;
        // Whether the main container runs, and has passed its hooks, its check and its probes.
        [[nodiscard]] bool is_main_ready() const;

        ClaimState state = ClaimState::Awarded;
        bool synced = false;
        bool running = false;  // the runtime says so
        bool stopping = false;
        bool restarting = false;  // being stopped as unhealthy, to start again
        std::uint32_t restarts = 0;
        std::uint32_t fast_failures = 0;
        bool is_last_resort = false;  // see would_preempt_again()
        std::int32_t exit_code = 0;
        StatusText detail{};
        Instant well_since{};         // when it got healthy; none: not since it started
        Instant trial_ends = kNever;  // an update that is healthy is on trial until then
        HealthWatch watch{};          // of a running replica that has a check
        Instant act_at = kNever;      // back-off over, or ask again to stop
        Instant yields_at = kNever;   // stops then if another replica is still the winner
        Instant times_out = kNever;   // an attempt of a batch is stopped then
        WallTime since{};
        WallTime started{};  // see Claim
        std::vector<DataStamp> data{};
        ReloadStatus reload{};
        ReplicaMonitor monitor{};
        bool waits_for_stop = false;   // see Claim
        bool waits_for_claim = false;  // see awaits_own_claim()
        HookRunner hooks{};
        ProbeWatch probes{};              // of the main container
        Health readiness = Health::None;  // of a running replica that has probes or is a pod
        std::unique_ptr<Pod> pod;
        std::unique_ptr<HandoverState> handover;  // never null
    };

    struct PendingAward {
        NodeId from{};
        Request request = 0;
        std::string job{};
        std::vector<AcceptedSlot> accepted{};
        std::vector<RefusedSlot> refused{};
    };

    struct Shortages {
        std::string disk{};  // the disk that is short of space, in words
        bool log = false;    // see LogSpace
    };

    void say(const ContainerId& id, Effects& out) const;
    void say_unheard(Effects& out);
    // Reports an event. The claim itself shows only the latest state.
    void tell(const ContainerId& id, const std::string& what, const StatusText& why,
              Effects& out) const;
    void keep_record(const ContainerId& id, const Claim& claim, Effects& out);
    void set_state(Instant now, const ContainerId& id, ClaimState state, StatusText detail,
                   Effects& out);
    void launch(Instant now, const ContainerId& id, Effects& out);
    void replica_reported(Instant now, const ContainerReport& report, Effects& out);
    void runs_now(Instant now, const ContainerReport& report, const StatusText& detail,
                  Effects& out);
    void ask_if_well(Instant now, const ContainerId& id, Effects& out);
    void became(Instant now, const ContainerId& id, Health health, Effects& out);
    void restart_unwell(Instant now, const ContainerId& id, Effects& out);
    // The claim of this replica as this node's own log has it.
    [[nodiscard]] const Claim* told_before(const ContainerId& id) const;
    void hook_ended(Instant now, const CheckReport& report, Effects& out);
    void got_well(Instant now, const ContainerId& id, const StatusText& detail, Effects& out);
    void exited(Instant now, const ContainerId& id, const ContainerReport& own, Effects& out);
    void pulls(Instant now, const ContainerReport& report, Effects& out);
    void try_again(Instant now, const ContainerId& id, bool hopeless, Effects& out);
    void give_up(Instant now, const ContainerId& id, ClaimState state, bool of_node, Effects& out);
    void release(Instant now, const ContainerId& id, Effects& out);
    void start_successor(Instant now, const ContainerId& over, Effects& out);
    bool waits_for_another(Instant now, const ContainerId& id, Effects& out);
    void move_displaced_ports(Effects& out);
    void take_volumes(const Promise& promise, Batch& rows);
    void use_volumes(const ContainerId& id, Effects& out);
    void drop_unused_volumes(const Promise& promise, Batch& rows, Effects& out);
    void drop_volumes_of(const std::string& job, Effects& out);
    void drop_volumes_of(const Promise& over, Effects& out);
    void publish_volumes(const Promise& promise, Effects& out) const;
    [[nodiscard]] bool must_not_have(const job::Spec& spec, std::uint32_t index) const;
    [[nodiscard]] Epoch predecessor(const Award& award, const AwardedSlot& wanted) const;
    void end_promise(const ContainerId& id, Effects& out);
    void stop(Instant now, const ContainerId& id, StopReason reason, Effects& out);
    void ask_to_stop(Instant now, const ContainerId& id, Effects& out);
    void reconsider(Instant now, const ContainerId& id, Effects& out);
    std::optional<StopReason> evidence(Instant now, const ContainerId& id, Run& run) const;
    std::optional<StopReason> outdone(Instant now, const Promise& promise, const job::Spec& spec,
                                      Run& run) const;
    void adopt_orphan(Instant now, const ContainerReport& report, Effects& out);
    void ended_unseen(Instant now, const ContainerReport& report, Effects& out);
    // True if the restart policy wants the replica started again after this end.
    [[nodiscard]] bool starts_again(const ContainerReport& report) const;
    // Promises whose container was not started since this process began.
    [[nodiscard]] std::vector<ContainerId> idle() const;
    void report_drained(Effects& out);
    [[nodiscard]] std::optional<RefusedSlot> refusal(const Award& award,
                                                     const AwardedSlot& slot) const;
    [[nodiscard]] std::vector<Reason> reasons_against(Instant now, const BidRequest& request) const;
    [[nodiscard]] const Promise* instead_of(const BidRequest& request) const;
    [[nodiscard]] Claim claim_of(const Promise& promise, const Run& run) const;
    [[nodiscard]] bool is_done_better(const Claim& failed) const;

    const View& view_;
    ExecutorConfig config_;
    Random random_;
    Ledger ledger_;
    VolumeBook volumes_;
    WaitingLine line_{view_, ledger_, volumes_};
    NodeFacts facts_{};
    WallTime wall_{};
    Agenda<ContainerId, Run> runs_;
    std::map<ContainerId, Claim> given_up_;  // failed or complete; told until superseded
    std::set<ContainerId> unheard_;          // the log had no room for their claims
    Instant say_again_at_ = kNever;
    std::map<ContainerId, ContainerReport> orphans_;  // they run, but no promise names them
    Tickets tickets_;
    std::map<Token, PendingAward> pending_;
    std::map<Token, ContainerId> endings_;   // on their way to disk
    std::vector<ContainerId> unsaved_ends_;  // the journal refused these; asked again
    Instant journal_retry_at_ = kNever;
    Instant disk_trusted_at_{};
    Shortages low_{};
    bool unwell_ = false;  // hears the others badly
    ImageShelf images_;
    Token last_token_ = 0;
    std::uint64_t last_check_ = 0;
    std::uint64_t looks_ = 0;
    bool listed_ = false;
    bool settled_ = false;
    bool may_restart_ = false;
    std::string trouble_{};  // of the runtime
    bool draining_ = false;  // bids and accepts nothing
    bool stop_all_ = false;  // and stops all that runs
    std::uint32_t grace_max_ms_ = Drain::kNoLimit;
    bool drained_told_ = false;
};

// Why this node may not start containers of the job; empty if it may.
[[nodiscard]] std::string start_obstacle(const View& view, const NodeFacts& facts,
                                         const job::Spec& spec);

// True if a replica has completed the slot's work.
[[nodiscard]] bool is_slot_done(const View& view, const SlotId& slot, const job::Spec& spec);

}  // namespace shoal::placement
