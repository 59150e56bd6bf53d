#include "node/platform/view/cluster_view.h"

#include "node/agent/absences.h"
#include "node/agent/agent.h"

#include <algorithm>

namespace shoal::host {

NodeId ClusterView::self() const {
    return agent_->self();
}

const placement::View& ClusterView::view() const {
    return agent_->placement().view();
}

store::StoreView ClusterView::store() const {
    return agent_->store();
}

membership::RosterView ClusterView::membership() const {
    return agent_->membership();
}

Instant ClusterView::status_since(const membership::Member& member) const {
    return agent_->absences().since(member);
}

const trust::Trust& ClusterView::trust() const {
    return agent_->trust();
}

const placement::Ledger& ClusterView::ledger() const {
    return agent_->placement().ledger();
}

const placement::VolumeBook& ClusterView::volumes() const {
    return agent_->placement().volumes();
}

std::optional<placement::Claim> ClusterView::own_claim(const placement::ContainerId& id) const {
    return agent_->placement().own_claim(id);
}

bool ClusterView::settled() const {
    return agent_->placement().settled();
}

std::vector<placement::JobSummary> ClusterView::jobs() const {
    return agent_->placement().jobs();
}

placement::JobSummary ClusterView::summary_of(const job::Spec& spec) const {
    return agent_->placement().summary_of(spec);
}

std::vector<placement::Verdict> ClusterView::verdicts(const std::string& job) const {
    return agent_->placement().verdicts(job);
}

std::string ClusterView::sentence(const std::string& job) const {
    return agent_->placement().sentence(job);
}

Instant ClusterView::queued_since(const std::string& job) const {
    return agent_->placement().queued_since(job);
}

bool ClusterView::is_alone() const {
    const auto members = membership().members();
    return std::none_of(members.begin(), members.end(), [&](const auto& member) {
        return member.claim.about != self() && present(member.standing);
    });
}

bool ClusterView::is_last() const {
    const auto& facts = view().facts;
    const auto members = membership().members();
    return std::none_of(members.begin(), members.end(), [&](const auto& member) {
        const auto known = facts.find(member.claim.about);
        const bool leaves = known != facts.end() && known->second.draining;
        return member.claim.about != self() && present(member.standing) && !leaves;
    });
}

}  // namespace shoal::host
