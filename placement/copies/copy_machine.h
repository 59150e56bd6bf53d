// The entry point of this directory. Inputs are only noted, and all decisions are made in tick(),
// when the facts that arrived together are all in the view.
#pragma once

#include "placement/copies/copy_ledger.h"
#include "placement/copies/follower.h"
#include "placement/copies/holder.h"
#include "placement/model/copy_index.h"

#include <deque>
#include <set>
#include <string>
#include <vector>

namespace shoal::placement {

class CopyMachine {
public:
    CopyMachine(View& view, Executor& executor, Random random, const Snapshot& rows);

    void start(Effects& out) const { ledger_.publish_all(out); }

    void end_runs_at(Instant time) { queued_.runs_end_at = time; }

    void allow_rebalance(bool is_allowed) { queued_.may_rebalance = is_allowed; }

    void settle(Instant now);
    // Returns the volumes that the fact concerns.
    std::vector<VolumeId> see(Instant now, const CopyFactSeen& seen, Effects& out);
    void volume_changed(Instant now, const VolumeId& volume);
    void job_changed(Instant now, const std::string& job);
    void examined(const VolumeExamined& seen);

    // The moves of a drain begin and end with it, and the agent may stop soon after a shutdown's.
    void own_facts_changed(Instant now) { wake(now); }

    // Call when the runtime has listed the containers that have outlived the previous agent.
    void containers_listed();
    void container_changed(Instant now);
    void request(Instant now, const CopyRequest& request, Effects& out);
    void task_done(Instant now, const CopyTaskDone& done);
    void persisted(Instant now, Token token, Effects& out);
    void persist_failed(Instant now, Token token);
    void tick(Instant now, WallTime wall, Effects& out);

    [[nodiscard]] Instant wakeup() const { return due_; }

    // A holder with which this node has to synchronize before it can tell whether a copy has
    // diverged.
    [[nodiscard]] std::optional<NodeId> awaited_peer() const;

private:
    struct QueuedInputs {
        std::deque<CopyRequest> requests;
        std::deque<CopyTaskDone> results;
        Instant runs_end_at = kNever;
        bool may_rebalance = false;
    };

    [[nodiscard]] bool is_active() const;
    [[nodiscard]] bool may_need_groups() const;
    void wake(Instant now);
    void confirm_volumes(Instant now);
    void decide(CopyStep& step);
    void handle(CopyStep& step, const CopyRequest& request);

    View& view_;
    Executor& executor_;
    Random random_;
    CopyIndex index_;
    CopyLedger ledger_;
    GroupHolder holder_;
    CopyFollower follower_;
    QueuedInputs queued_;
    std::set<std::string> jobs_with_standby_;
    std::set<HistoryId> invitations_;  // the histories that send rounds to this node
    std::set<VolumeId> outranked_;
    std::vector<VolumeId> remembered_;  // the volumes that the ledger had at the start
    Instant due_ = kNever;
    bool settled_ = false;
    bool write_failed_ = false;
};

}  // namespace shoal::placement
