// Read access to what the agent knows of the cluster. The rest of the host uses this class instead
// of the agent, so it neither depends on the agent's private parts nor is recompiled when they
// change.
#pragma once

#include "membership/roster_view.h"
#include "node/agent/facts.h"
#include "node/agent/types.h"
#include "placement/model/ledger.h"
#include "placement/model/view.h"
#include "placement/model/volume_book.h"
#include "store/store_view.h"
#include "trust/trust.h"

#include <string>
#include <vector>

namespace shoal::agent {
class Agent;
}  // namespace shoal::agent

namespace shoal::host {

class ClusterView {
public:
    // The view is a cheap handle, like a string_view: the agent must outlive it and its copies.
    ClusterView(const agent::Agent& agent)  // NOLINT(google-explicit-constructor)
        : agent_(&agent) {}

    [[nodiscard]] NodeId self() const;
    // The jobs, replicas, volumes and node facts of the whole cluster.
    [[nodiscard]] const placement::View& view() const;
    // The shared map and the logs of all nodes.
    [[nodiscard]] store::StoreView store() const;
    // The roster: all known members with their addresses and their status.
    [[nodiscard]] membership::RosterView membership() const;
    // When the member got its status, which may be before the start of this agent.
    [[nodiscard]] Instant status_since(const membership::Member& member) const;
    // The member list and the join tokens.
    [[nodiscard]] const trust::Trust& trust() const;

    // The replicas that this node has promised to run, and the volumes that it holds.
    [[nodiscard]] const placement::Ledger& ledger() const;
    [[nodiscard]] const placement::VolumeBook& volumes() const;
    // The newest claim of such a replica, which the view shows only when it is on disk.
    [[nodiscard]] std::optional<placement::Claim> own_claim(const placement::ContainerId& id) const;

    // Whether this node has learned enough since its start to coordinate jobs and to bid.
    [[nodiscard]] bool settled() const;
    // Whether no other member is present.
    [[nodiscard]] bool is_alone() const;
    // Whether no other member is present, except for those that are leaving too.
    [[nodiscard]] bool is_last() const;

    [[nodiscard]] std::vector<placement::JobSummary> jobs() const;
    [[nodiscard]] placement::JobSummary summary_of(const job::Spec& spec) const;

    // The last bids for a job, and why it lacks replicas. Only its coordinator knows them.
    [[nodiscard]] std::vector<placement::Verdict> verdicts(const std::string& job) const;
    [[nodiscard]] std::string sentence(const std::string& job) const;
    // When a node first promised the coordinator room for the job; kNever if none does now.
    [[nodiscard]] Instant queued_since(const std::string& job) const;

private:
    const agent::Agent* agent_;
};

}  // namespace shoal::host
