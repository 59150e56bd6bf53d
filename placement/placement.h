// Who runs what: the market of one node, as one machine.
//
// A facade over parts that share a view and never call each other: the executor (this node's
// promises and containers), the coordinator (the slots this node looks after) and the controllers
// (controller.h). Messages to ourselves never leave the machine. It also decides when a node that
// has just started is settled: when it knows enough to coordinate jobs and to bid.
#pragma once

#include "node/base/random.h"
#include "node/base/time.h"
#include "placement/controllers/controller.h"
#include "placement/controllers/note_keeper.h"
#include "placement/coordinator/coordinator.h"
#include "placement/executor/executor.h"
#include "placement/executor/reloader.h"
#include "placement/model/types.h"
#include "placement/model/view.h"

#include <cstdint>
#include <deque>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

class CopyMachine;

struct Config {
    ExecutorConfig executor{};
    CoordinatorConfig coordinator{};
    Duration settle_max = std::chrono::seconds{60};          // without reaching anybody
    Duration restart_alone_after = std::chrono::seconds{3};  // own claims, nobody reachable
    SpecSharer share_spec{};
};

class Placement {
public:
    // `rows`: what the journal holds of Table::Ledger.
    Placement(NodeId self, const Config& config, Random random, const Snapshot& rows);
    ~Placement();

    // The parts hold references to the view.
    Placement(const Placement&) = delete;
    Placement& operator=(const Placement&) = delete;

    // The signer computes the digests of strict permits, and must outlive this object.
    void use_signer(const Signer& signer) { view_.permits.use_signer(signer); }

    // From that time on, a move interrupts the runs that mount its volumes.
    void end_runs_at(Instant time);
    // While this is allowed, the volumes of a stranded service move to a node with room.
    void allow_rebalance(bool is_allowed);

    // The only way in. `now` never runs backwards.
    Effects step(Instant now, const Input& input);

    [[nodiscard]] Instant wakeup() const;

    // A member with which this node has to synchronize before it can decide something.
    [[nodiscard]] std::optional<NodeId> awaited_peer(Instant now) const;

    [[nodiscard]] const View& view() const { return view_; }

    [[nodiscard]] const Ledger& ledger() const { return executor_.ledger(); }

    // What this node holds.
    [[nodiscard]] const VolumeBook& volumes() const { return executor_.volumes(); }

    [[nodiscard]] std::optional<Claim> own_claim(const ContainerId& id) const {
        return executor_.own_claim(id);
    }

    [[nodiscard]] bool is_synced(const ContainerId& id) const { return executor_.is_synced(id); }

    [[nodiscard]] bool settled() const { return coordinator_.is_settled(); }

    [[nodiscard]] std::vector<JobSummary> jobs() const;
    [[nodiscard]] JobSummary summary_of(const job::Spec& spec) const;

    // Names of jobs that are gone, though something about them is still remembered here.
    [[nodiscard]] std::set<std::string> gone_jobs() const;

    // How often a job or a replica was looked at since the start: a measure of what steps cost.
    [[nodiscard]] std::uint64_t looks() const { return coordinator_.looks() + executor_.looks(); }

    [[nodiscard]] std::vector<Verdict> verdicts(const std::string& job) const {
        return coordinator_.verdicts(job);
    }

    [[nodiscard]] std::string sentence(const std::string& job) const {
        return coordinator_.sentence(job);
    }

    [[nodiscard]] Instant queued_since(const std::string& job) const {
        return coordinator_.queued_since(job);
    }

    // The brake and the record of nodes that come and go, for people and oracles.
    [[nodiscard]] const Brake& brake() const { return coordinator_.brake(); }

    [[nodiscard]] const Flaps& flaps() const { return coordinator_.flaps(); }

private:
    void on(Instant now, const Start& start, Effects& out);
    void on(Instant now, const RuntimeListed& listed, Effects& out);
    void on(Instant now, const RuntimeReported& reported, Effects& out);
    void on(Instant now, const CheckReport& report, Effects& out);
    void on(Instant now, const JobChanged& changed, Effects& out);
    void on(Instant now, const ClaimsSeen& seen, Effects& out);
    void on(Instant now, const NoteSeen& seen, Effects& out);
    void on(Instant now, const FactsSeen& seen, Effects& out);
    void on(Instant now, const VolumeSeen& seen, Effects& out);
    void on(Instant now, const CopyFactSeen& seen, Effects& out);
    void on(Instant now, const SetVolume& wish, Effects& out);
    void on(Instant now, const PermitSeen& seen, Effects& out);
    void on(Instant now, const SecretChanged& changed, Effects& out);
    void on(Instant now, const PeerChanged& changed, Effects& out);
    void on(Instant now, const SyncedWith& synced, Effects& out);
    void on(Instant now, const Receive& receive, Effects& out);
    void on(Instant now, const Drain& drain, Effects& out);
    void on(Instant now, const Persisted& persisted, Effects& out);
    void on(Instant now, const PersistFailed& failed, Effects& out);
    void on(Instant now, const Tick& tick, Effects& out);
    void on(Instant now, const Forget& forget, Effects& out);

    void hear(Instant now, NodeId from, const Message& message, Effects& out);
    void settle(Instant now, Effects& out);
    void restart_alone(Instant now, Effects& out);
    void step_controllers(Instant now, Effects& out);

    View view_;
    Executor executor_;
    Reloader reloader_{view_, executor_};
    Coordinator coordinator_;
    std::unique_ptr<CopyMachine> copies_;
    NoteKeeper notes_{view_};
    std::vector<std::unique_ptr<Controller>> controllers_;
    ViewChanges changes_;  // since the controllers were last stepped
    WallTime wall_{};
    Config config_;
    Instant settle_by_ = kNever;
    Instant restart_at_ = kNever;
    bool waited_ = false;  // that long: own promises start again once nobody is present
};

}  // namespace shoal::placement
