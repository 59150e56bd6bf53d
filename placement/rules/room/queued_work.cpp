#include "placement/rules/room/queued_work.h"

#include "placement/rules/batch.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/pins.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/waiting.h"

#include <algorithm>

namespace shoal::placement {

bool is_bound_elsewhere(const View& view, const job::Spec& spec, const WantedSlot& slot,
                        const NodeId& node) {
    const auto is_elsewhere = [&](const VolumeId& id) {
        const auto holder = view.holder(id);
        return holder ? *holder != node : has_copy(view, id);
    };
    return slot.node.value_or(node) != node ||
           std::ranges::any_of(volumes_of(spec.container.mounts, slot.index), is_elsewhere);
}

std::vector<WantedSlot> unplaced_slots(const View& view, const job::Spec& spec, Instant now) {
    auto slots = admitted_slots(view, spec, wanted_slots(view, spec));
    const auto fills_slot = [&](const auto& item) {
        if (is_of_other_run(item.second, spec)) return false;
        return is_over(item.second, spec) || now < lost_at(view, Delays{}, item.first.first, spec);
    };
    std::erase_if(slots, [&](const WantedSlot& slot) {
        return std::ranges::any_of(view.claims_at({spec.name, slot.index}), fills_slot);
    });
    if (!slots.empty() && waits_for(view, spec)) slots.clear();
    return slots;
}

void QueuedWork::count_replicas() {
    without_tasks_.emplace(view_);
    for (const auto& [slot, claims] : view_.claims) {
        const job::Spec* spec = view_.spec(slot.job);
        if (spec == nullptr || work_class(*spec) != WorkClass::Batch) continue;
        for (const auto& [owner, claim] : claims) {
            if (!is_live(claim.state)) continue;
            const NodeId& node = owner.first;
            without_tasks_->remove(node, slot.job, claim.need);
            if (view_.is_present(node) && view_.facts.contains(node))
                nodes_with_tasks_.insert(node);
        }
    }
}

QueuedReplicas QueuedWork::of(const job::Spec& spec) {
    const auto slots = unplaced_slots(view_, spec, now_);
    if (slots.empty()) return {};
    if (!without_tasks_) count_replicas();
    QueuedReplicas out;
    auto without_node = slots;
    for (const NodeId& node : nodes_with_tasks_) {
        const auto may_run_here = [&](const WantedSlot& slot) {
            return !is_bound_elsewhere(view_, spec, slot, node);
        };
        if (without_tasks_->objection(node, spec) || std::ranges::none_of(slots, may_run_here))
            continue;
        out.nodes.push_back(node);
        std::erase_if(without_node, may_run_here);
        if (without_node.empty() && work_class(spec) == WorkClass::Batch) break;
    }
    out.count = static_cast<std::uint32_t>(slots.size() - without_node.size());
    return out;
}

}  // namespace shoal::placement
