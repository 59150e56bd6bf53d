#include "placement/controllers/run_controller.h"

#include "node/base/mutant.h"
#include "placement/controllers/run_plan.h"

namespace shoal::placement {
namespace {

constexpr std::uint64_t kRunTimerMaxMs = 60'000;  // The wall clock may be set meanwhile.
constexpr std::int64_t kClockStepMs = 1'000;

StatusText describe_run_event(const RunRecord& run) {
    std::string what = "run " + format_run_time(run.for_ms, run.utc_offset) + ": ";
    what += to_string(run.state);
    auto out = with_reason(own_words(what), {run.why, run.why_code});
    if (run.twice) out = out + own_words("; a replica was started on two nodes");
    return out;
}

}  // namespace

void RunController::step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) {
    for (const auto& name : changes.jobs) {
        follow(name);
    }
    // After the clock was set back, earlier ticks than those of the timers may come next.
    const bool was_set_back =
        last_wall_.ms > kClockStepMs && wall.ms < last_wall_.ms - kClockStepMs;
    last_wall_ = wall;
    if (changes.nodes || was_set_back) {
        for (const auto& [name, entry] : jobs_) {
            to_plan_.insert(name);
        }
    }
    while (!timers_.empty() && timers_.begin()->first <= wall.ms) {
        const std::string name = timers_.begin()->second;
        set_timer(name, jobs_.at(name), std::nullopt);
        to_plan_.insert(name);
    }
    if (!to_plan_.empty() && notes_.synced_at() > now && !SHOAL_MUTANT(TickBeforeSync)) {
        wakeup_ = notes_.synced_at();
        return;
    }
    for (const auto& name : std::exchange(to_plan_, {})) {
        plan(name, wall, out);
    }
    wakeup_ = timers_.empty()
                  ? kNever
                  : now + time_until(WallTime{timers_.begin()->first}, wall, kRunTimerMaxMs);
}

// The change of a job also concerns the steps before it in a chain, and the jobs that depend on it.
void RunController::follow(const std::string& name) {
    const job::Spec* spec = view_.spec(name);
    const auto mark = [&](const std::string& other) {
        if (jobs_.contains(other)) to_plan_.insert(other);
    };
    if (spec != nullptr && job::has_trigger(*spec)) {
        jobs_.try_emplace(name);
        mark(name);
        for (const After& after : spec->after) {
            mark(after.job);
        }
    } else if (const auto known = jobs_.find(name); known != jobs_.end()) {
        set_timer(name, known->second, std::nullopt);
        jobs_.erase(known);
        to_plan_.erase(name);
    }
    if (const auto later = view_.dependents.find(name); later != view_.dependents.end()) {
        for (const auto& other : later->second) {
            mark(other);
        }
    }
}

void RunController::set_timer(const std::string& name, Entry& entry,
                              std::optional<std::int64_t> next_ms) {
    if (entry.next_ms) timers_.erase({*entry.next_ms, name});
    entry.next_ms = next_ms;
    if (next_ms) timers_.emplace(*next_ms, name);
}

void RunController::plan(const std::string& name, WallTime wall, Effects& out) {
    Entry& entry = jobs_.at(name);
    if (!notes_.is_author(name, entry.rank)) return set_timer(name, entry, std::nullopt);
    const RunPlan planned = plan_runs(view_, *view_.spec(name), notes_.latest(name), wall);
    // A clock beyond the calendar's last year has no next tick.
    set_timer(name, entry, planned.next_ms > wall.ms ? planned.next_ms : std::nullopt);
    if (planned.addition.runs.empty()) return;
    notes_.add(name, planned.addition, out);
    for (const RunRecord& run : planned.addition.runs) {
        const auto [text, code] = describe_run_event(run);
        out.push_back(SlotDecided{{name, 0}, SlotDecided::What::Run, {}, text, code});
    }
}

}  // namespace shoal::placement
