#include "node/host/features/jobs/batch_views.h"

#include "placement/rules/batch.h"

#include <cstdint>
#include <set>
#include <string>

namespace shoal::host {

void add_batch_progress(const placement::View& view, const job::Spec& spec,
                        std::vector<api::Slot>& slots) {
    if (!job::is_batch(spec)) return;
    std::set<std::uint64_t> admitted;
    for (const auto& slot : admitted_slots(view, spec, placement::wanted_slots(view, spec))) {
        admitted.insert(slot.index);
    }
    const std::string reason =
        admitted.empty()
            ? "waiting for the replicas of the previous version to stop"
            : "waiting for its turn: parallelism is " + std::to_string(spec.batch.parallelism);
    for (auto& slot : slots) {
        const bool has_node = !slot.node.empty();
        slot.attempt = has_node ? slot.restarts + 1 : 0;
        if (slot.state == "pending" && !admitted.contains(slot.index)) {
            slot.state = "waiting";
            slot.detail = own_words(reason);
        }
    }
}

void add_trigger(const job::Spec& spec, WallTime now, api::JobSummary& out) {
    if (!job::has_trigger(spec)) return;
    const char* unscheduled = spec.manual == job::ManualStart::Only ? "manual" : "dependency";
    out.trigger = spec.schedule.empty() ? unscheduled : "schedule";
    const bool is_stopped = job::is_suspended(spec);
    out.suspended = is_stopped;
    if (const auto tick = job::next_tick(spec.schedule, now.ms / 1000); tick && !is_stopped) {
        out.next_run = job::format_time(tick->time, tick->schedule->offsets);
    }
}

}  // namespace shoal::host
