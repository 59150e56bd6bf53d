// What the coordinator does for a job that finds no free room: it follows the invitations of the
// nodes in whose lines the job waits, and lets it preempt lower priorities.
#include "node/base/mutant.h"
#include "placement/coordinator/coordinator.h"
#include "placement/rules/cordon.h"
#include "placement/rules/precedence.h"

#include <algorithm>

namespace shoal::placement {
namespace {

// So many rounds look for free room before a job preempts.
constexpr std::uint32_t kRoundsBeforePreemption = 2;

// The replica that a need replaces may still run, on the other side of a partition.
bool may_be_duplicate(const View& view, const Need& need) {
    if (!need.replaces || need.replaces->kind != ReplaceKind::PresumedLost) return false;
    const auto peer = view.peers.find(need.replaces->node);
    return peer != view.peers.end() && peer->second.standing != Standing::Dead &&
           peer->second.standing != Standing::Left;
}

bool has_present_replica(const View& view, const std::string& job) {
    return std::ranges::any_of(view.claims_of_job(job), [&](const auto& slot) {
        return std::ranges::any_of(slot.second, [&](const auto& item) {
            return is_live(item.second.state) && view.is_present(item.first.first);
        });
    });
}

// A replica that still serves is no reason to stop another service, unless it has to leave its
// node.
Preemption preemption_for_change(const View& view, const job::Spec& spec, const Need& need) {
    const auto& [node, epoch, kind] = *need.replaces;
    const auto& claims = view.claims_at({spec.name, need.index});
    const auto old = claims.find({node, epoch});
    if (old != claims.end() && move_target(view, node, old->second)) return Preemption::None;
    const bool must_move = !out_of_place_at(view, spec, node, 0).empty();
    return must_move || need.stop_first ? Preemption::Any : Preemption::Tasks;
}

}  // namespace

void Coordinator::allow_preemption(Instant now, const job::Spec& spec, const Job& job,
                                   std::vector<Need>& missing) const {
    const bool has_priorities = !view_.prioritized.empty() && !SHOAL_MUTANT(NeverPreempt);
    if (!has_priorities || !spec.preempts || job.failures < kRoundsBeforePreemption) return;
    // Beside a replica that may still run, the job preempts only for its first replica.
    bool is_absent =
        !has_present_replica(view_, spec.name) && job.unclaimed(now, view_, spec.name).empty();
    for (Need& need : missing) {
        if (need.replaces && need.replaces->kind == ReplaceKind::Moved) {
            need.preempts = preemption_for_change(view_, spec, need);
        } else if (!may_be_duplicate(view_, need) || std::exchange(is_absent, false) ||
                   SHOAL_MUTANT(PreemptForDuplicate)) {
            need.preempts = Preemption::Any;
        }
    }
}

// Until then, an update waits for the room that a node has promised, and does not stop first.
Instant Coordinator::awaits_room_until(const Job& job) const {
    const Instant since = job.places.queued_since();
    return since == kNever || SHOAL_MUTANT(UpdateSkipsLine) ? Instant{} : since + config_.room_wait;
}

void Coordinator::hear(Instant /*now*/, NodeId from, const Invitation& invitation, Effects& out) {
    if (view_.spec(invitation.job) == nullptr || !view_.is_present(from)) {
        out.push_back(Send{from, Withdrawal{invitation.job}});
        return;
    }
    Job& job = jobs_.change(invitation.job);
    job.places.invited(from);
    if (job.rest) job.rest->places.insert(from);
    job.look_at = Instant{};
}

void Coordinator::priorities_changed() {
    jobs_.change_all([](Job& job) {
        if (!job.rest) return;
        job.rest->until = job.look_at = Instant{};
    });
}

Instant Coordinator::queued_since(const std::string& job) const {
    const Job* found = jobs_.find(job);
    return found == nullptr ? kNever : found->places.queued_since();
}

}  // namespace shoal::placement
