#include "cli/jobs/reasons.h"

#include "cli/jobs/explain.h"
#include "node/base/cause.h"

#include <algorithm>

namespace shoal::cli {
namespace {

constexpr std::chrono::milliseconds kAskEvery{2'000};
// A job is in no waiting line for a moment after one of its replicas was placed.
constexpr std::chrono::milliseconds kQueueGap{5'000};

// Nodes may bid for such a replica, but none can start it.
bool cannot_get_volumes(const api::Pending& pending) {
    return pending.sentence.code.cause == Cause::VolumeUnavailable;
}

// No node bids for such a replica until its volumes have arrived.
bool awaits_takeover(const api::Pending& pending) {
    return pending.sentence.code.cause == Cause::TakeoverPending;
}

bool awaits_room(const api::Pending& pending) {
    const Cause cause = pending.sentence.code.cause;
    return cause == Cause::Queued || cause == Cause::Preempted;
}

}  // namespace

void Reasons::ask(const std::vector<Job>& jobs) {
    known_.clear();
    asked_at_ = context_.world.now();
    for (const auto& job : jobs) {
        const bool is_pending = api::any_in_state(job.slots, {"pending"});
        if (!is_pending && !api::any_in_state(job.slots, {"outdated"})) continue;
        auto told = explanation(context_, job.name);
        if (told && std::ranges::any_of(told->pending, awaits_room) &&
            queued_at_.insert_or_assign(job.name, asked_at_).second) {
            news_.push_back(job.name + " waits for room that other replicas hold; still waiting");
        }
        if (told && (is_pending || !told->remark.empty())) known_[job.name] = std::move(*told);
    }
}

void Reasons::refresh(const std::vector<Job>& jobs) {
    if (context_.world.now() < again_) return;
    again_ = context_.world.now() + kAskEvery;
    ask(jobs);
}

std::string Reasons::sentence(const std::string& job, const api::Slot& slot) const {
    const auto found = known_.find(job);
    if (found == known_.end()) return {};
    if (slot.state == "outdated") return found->second.remark;
    for (const auto& pending : found->second.pending) {
        if (pending.index == slot.index) {
            return pending.sentence.text;
        }
    }
    return {};
}

bool Reasons::nobody_bids() const {
    // The other jobs of the lost node are being placed too, and their last bids say nothing.
    const bool is_recovering = std::ranges::any_of(known_, [](const auto& entry) {
        return std::ranges::any_of(entry.second.pending, awaits_takeover);
    });
    return std::ranges::any_of(known_, [&](const auto& entry) {
        if (!entry.second.remark.empty()) return false;  // All its slots have a node.
        if (std::ranges::any_of(entry.second.pending, cannot_get_volumes)) return true;
        const auto queued = queued_at_.find(entry.first);
        if (queued != queued_at_.end() && asked_at_ - queued->second < kQueueGap) return false;
        return !is_recovering && !entry.second.nodes.empty() &&
               std::ranges::none_of(entry.second.nodes, &api::Bid::bids);
    });
}

std::string Reasons::tables() const {
    std::string out;
    for (const auto& [job, told] : known_) {
        out += "\n" + explained(context_, told);
    }
    return out;
}

}  // namespace shoal::cli
