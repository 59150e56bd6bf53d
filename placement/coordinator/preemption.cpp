#include "placement/coordinator/preemption.h"

#include "node/base/mutant.h"
#include "placement/rules/cordon.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <utility>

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

void allow_preemption(const View& view, const job::Spec& spec, std::uint32_t rounds,
                      bool has_open_awards, std::vector<Need>& missing) {
    const bool has_priorities = !view.prioritized.empty() && !SHOAL_MUTANT(NeverPreempt);
    if (!has_priorities || !spec.preempts || rounds < kRoundsBeforePreemption) return;
    // Beside a replica that may still run, the job preempts only for its first replica.
    bool is_absent = !has_present_replica(view, spec.name) && !has_open_awards;
    for (Need& need : missing) {
        if (need.replaces && need.replaces->kind == ReplaceKind::Moved) {
            need.preempts = preemption_for_change(view, spec, need);
        } else if (!may_be_duplicate(view, need) || std::exchange(is_absent, false) ||
                   SHOAL_MUTANT(PreemptForDuplicate)) {
            need.preempts = Preemption::Any;
        }
    }
}

}  // namespace shoal::placement
