#include "placement/controllers/run_plan.h"

#include "node/base/cause.h"
#include "node/base/mutant.h"
#include "placement/rules/defaults/cut_off.h"
#include "placement/rules/run_result.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/runs/chain.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {
namespace {

constexpr std::int64_t kTickLateMs = 60'000;  // from then on `missed_fires: skip` applies
constexpr std::int64_t kRunOverdueMs = 300'000;
constexpr const char* kOverlapReason = "the previous run was still in progress";

RunRecord record_of_tick(const job::ScheduledTick& tick) {
    return {.time_ms = tick.time * 1000,
            .for_ms = tick.time * 1000,
            .utc_offset = job::offset_at(tick.schedule->offsets, tick.time)};
}

bool has_unreachable_member(const View& view) {
    return std::any_of(view.peers.begin(), view.peers.end(), [](const auto& peer) {
        return peer.second.standing == Standing::Unreachable;
    });
}

std::int64_t newest_run_time(const std::vector<RunRecord>& runs) {
    return runs.empty() ? 0 : runs.front().time_ms;
}

// Each replica's share of the work depends on the count, so a run that skips indexes keeps it. The
// last attempt can have succeeded since the user asked to resume it.
void continue_last_attempt(const View& view, RunRecord& run, const std::vector<RunRecord>& runs,
                           const job::Spec& spec) {
    const RunRecord* earlier = last_attempt(runs, run.for_ms);
    if (earlier == nullptr) return;
    run.utc_offset = earlier->utc_offset;
    if (lost_writes(view, spec, *earlier)) return;
    if (spec.global || (has_succeeded(*earlier) && SHOAL_MUTANT(ResumeRepeatsSteps))) return;
    run.completed = earlier->completed;
    for (std::uint32_t index = 0; has_succeeded(*earlier) && index < earlier->count; ++index) {
        run.completed.insert(index);
    }
    if (!run.completed.bits.empty()) run.count = earlier->count;
}

class RunPlanner {
public:
    RunPlanner(const View& view, const job::Spec& spec, const Note& note, WallTime now)
        : view_(view),
          spec_(spec),
          runs_(note.runs),
          now_(std::clamp<std::int64_t>(now.ms, 0, job::kLatestTime * 1000)),
          handled_until_(std::max(newest_run_time(runs_), spec.trigger.since_ms)),
          is_requested_(has_pending_request(spec, note)),
          is_held_(leaves_runs_to_others(view, spec) ||
                   (spec.on_partition == OnPartition::Keep && has_unreachable_member(view))) {}

    // Runs start in the order of their times, because the newest one is the run in force.
    RunPlan plan() {
        record_results();
        if (job::is_suspended(spec_)) return std::move(out_);
        auto tick = job::latest_tick(spec_.schedule, now_ / 1000);
        if (tick && tick->time * 1000 <= handled_until_) tick.reset();
        const auto step = pending_step();
        const bool is_step_first = step && (!tick || step->time_ms < tick->time * 1000);
        if (is_step_first && is_due(step->time_ms) && can_start()) start(*step);
        if (tick) {
            record_passed_ticks(tick->time);
            handle_tick(*tick);
        }
        if (is_requested_ && !step) handle_request();
        if (const auto next = job::next_tick(spec_.schedule, now_ / 1000)) {
            (void)is_due(next->time * 1000);
        }
        return std::move(out_);
    }

private:
    // If the time has not come, the plan is made again then.
    [[nodiscard]] bool is_due(std::int64_t time_ms) {
        if (time_ms <= now_) return true;
        out_.next_ms = std::min(out_.next_ms.value_or(time_ms), time_ms);
        return false;
    }

    [[nodiscard]] bool is_busy() const {
        const RunRecord* latest = latest_started(runs_);
        return latest != nullptr && latest->state == RunState::Running;
    }

    [[nodiscard]] bool can_start() const { return !is_held_ && !is_busy(); }

    [[nodiscard]] bool waits_for_contact(std::int64_t due_ms) const {
        return due_ms < view_.holds_runs_before.ms && view_.members() > 1;
    }

    void record(const RunRecord& run) {
        out_.addition.runs.push_back(run);
        runs_ = join_runs(std::vector<RunRecord>(1, run), runs_);
    }

    void record_as(RunRecord run, RunState state, std::string why) {
        run.state = state;
        run.why_code = own_words(why).code;
        run.why = std::move(why);
        if (was_started(run)) {
            run.ended_ms = std::max(run.started_ms, now_);
            run.completed = completed_indexes(view_, spec_, run);
        }
        record(run);
    }

    void record_results() {
        const std::vector<RunRecord> known = runs_;
        const RunRecord* latest = latest_started(known);
        for (const RunRecord& run : known) {
            if (&run == latest) {
                record_result_of_latest(run);
            } else if (run.state == RunState::Running) {
                record_as(run, RunState::Lost, "a later run started before its result was known");
            }
        }
    }

    void record_result_of_latest(const RunRecord& run) {
        const bool was_stopped = job::is_suspended(spec_)
                                     ? run.generation <= spec_.trigger.generation
                                     : run.generation < spec_.trigger.generation;
        if (run.state == RunState::Running && was_stopped) {
            return record_as(run, RunState::Failed, "the job was stopped");
        }
        if (spec_.run.time_ms != run.time_ms) return;  // Its start is not on disk yet.
        const bool is_open = run.state == RunState::Running && spec_.run.in_progress;
        RunRecord judged = is_open ? judge_run(view_, spec_, run, WallTime{now_}) : run;
        judged.twice = judged.twice || has_run_twice(view_, spec_);
        if (judged.state == RunState::Running && judged.why.empty()) mark_if_overdue(judged);
        // The result of an index can arrive after the run has failed.
        if (has_failed(judged)) judged.completed = completed_indexes(view_, spec_, judged);
        if (judged != run) record(judged);
    }

    // A run that has waited too long for its first replica gets a reason, which raises an alert.
    // The time that earlier steps of its chain take does not count.
    void mark_if_overdue(RunRecord& run) {
        auto reason = why_run_waits(view_, spec_);
        if (!reason) return;
        std::int64_t since_ms = run.started_ms;
        for (const After& after : spec_.after) {
            const RunRecord* step = latest_started(view_.notes.joined(after.job).runs);
            if (step == nullptr || run.no_deps) continue;
            if (step->state == RunState::Running) return;
            since_ms = std::max(since_ms, step->ended_ms);
        }
        if (!is_due(since_ms + kRunOverdueMs)) return;
        run.why = std::move(*reason);
        run.why_code = {Cause::Other};
    }

    // The oldest run of a later step of a chain that waits for a run of this job.
    [[nodiscard]] std::optional<RunRecord> pending_step() const {
        std::optional<RunRecord> out;
        const auto dependents = view_.dependents.find(spec_.name);
        if (dependents == view_.dependents.end()) return out;
        for (const auto& name : dependents->second) {
            const job::Spec* later = view_.spec(name);
            if (later == nullptr || !later->run.in_progress || later->run.no_deps) continue;
            const job::LatestRun& run = later->run;
            if (run_of_step(view_, spec_, runs_, run) != nullptr) continue;
            if (lacks_record(runs_, run.for_ms, run.resume)) continue;
            if (out && out->time_ms <= run.time_ms) continue;
            out = RunRecord{.time_ms = run.time_ms,
                            .for_ms = run.for_ms,
                            .utc_offset = run.utc_offset,
                            .resume = run.resume};
        }
        return out;
    }

    [[nodiscard]] Epoch next_first_epoch() const {
        Epoch top = 0;
        for (const RunRecord& run : runs_) {
            top = std::max(top, run.first_epoch);
        }
        for (auto at = view_.highest.lower_bound({spec_.name, 0});
             at != view_.highest.end() && at->first.job == spec_.name; ++at) {
            top = std::max(top, at->second);
        }
        for (const auto& [slot, claims] : view_.claims_of_job(spec_.name)) {
            top = std::max(top, view_.highest_epoch(slot));
        }
        return std::min((top / kEpochsPerRun + 1) * kEpochsPerRun, kEpochMax - 1);
    }

    void start(RunRecord run) {
        run.generation = spec_.trigger.generation;
        run.count = spec_.replicas;
        run.first_epoch = next_first_epoch();
        run.started_ms = now_;
        if (run.resume != job::Resume::No) continue_last_attempt(view_, run, runs_, spec_);
        record(run);
    }

    [[nodiscard]] bool overlaps(std::int64_t time_ms) const {
        const RunRecord* latest = latest_started(runs_);
        return latest != nullptr && latest->started_ms <= time_ms &&
               (latest->state == RunState::Running || latest->ended_ms > time_ms);
    }

    // Records the ticks before the newest one. They are computed backwards, so the cost does not
    // depend on the length of an outage.
    void record_passed_ticks(job::UnixSeconds newest) {
        const auto before = [&](job::UnixSeconds time) {
            auto tick = job::latest_tick(spec_.schedule, time - 1);
            if (tick && (tick->time >= time || tick->time * 1000 <= handled_until_)) tick.reset();
            return tick;
        };
        std::string cause =
            is_held_ ? "a member of the cluster was unreachable" : "no node could start it in time";
        if (leaves_runs_to_others(view_, spec_))
            cause = describe_reach(view_) + "; " + kWayOutOfIsolation;
        auto tick = before(newest);
        for (int left = kPassedTicksRecorded; tick && left > 0; --left) {
            const RunRecord run = record_of_tick(*tick);
            const bool is_skipped = overlaps(run.time_ms);
            std::string why = is_skipped ? kOverlapReason : cause;
            tick = before(tick->time);
            if (tick && left == 1) {
                why.append("; the same applies to all runs since ")
                    .append(format_run_time(handled_until_, run.utc_offset));
            }
            record_as(run, is_skipped ? RunState::Skipped : RunState::Missed, std::move(why));
        }
    }

    // A tick that is queued or held stays unrecorded until it starts or a newer one is due.
    void handle_tick(const job::ScheduledTick& tick) {
        const RunRecord run = record_of_tick(tick);
        const bool queues = tick.schedule->concurrency == job::Concurrency::Queue;
        if (is_busy() && tick.schedule->concurrency == job::Concurrency::Forbid) {
            return record_as(run, RunState::Skipped, kOverlapReason);
        }
        if (is_held_ || waits_for_contact(run.time_ms) || (queues && is_busy())) return;
        const RunRecord* previous = latest_started(runs_);
        const std::int64_t due_ms =
            queues && previous != nullptr ? std::max(run.time_ms, previous->ended_ms) : run.time_ms;
        if (tick.schedule->missed_fires == job::MissedFires::Skip && now_ - due_ms > kTickLateMs) {
            return record_as(run, RunState::Missed, "no node could start it within a minute");
        }
        // The new replicas are placed when those of the previous run have stopped.
        if (previous != nullptr && is_busy()) {
            record_as(*previous, RunState::Failed, "the next run replaced it");
        }
        start(run);
    }

    void handle_request() {
        const job::RunRequest& request = spec_.trigger.request;
        if (!is_due(request.at_ms) || !can_start()) return;
        // The accepting node had the record, so it is on its way.
        if (lacks_record(runs_, request.at_ms, request.resume)) return;
        if (waits_for_contact(std::max(request.time_ms, request.at_ms))) return;
        // The run must be newer than all runs of this job and of the steps that it depends on.
        std::int64_t newest = newest_run_time(runs_);
        for (const After& after : spec_.after) {
            newest = std::max(newest, newest_run_time(view_.notes.joined(after.job).runs));
        }
        std::int64_t time_ms = std::max(std::min(request.time_ms, now_), request.at_ms);
        if (time_ms <= newest) time_ms = std::max(now_, newest + 1);
        RunRecord run{.time_ms = time_ms,
                      .for_ms = request.at_ms > 0 ? request.at_ms : time_ms,
                      .request = request.generation,
                      .no_deps = request.no_deps,
                      .resume = request.resume};
        if (!spec_.schedule.empty()) {
            run.utc_offset = job::offset_at(spec_.schedule.front().offsets, run.for_ms / 1000);
        }
        out_.addition.requested = request.generation;
        start(std::move(run));
    }

    const View& view_;
    const job::Spec& spec_;
    std::vector<RunRecord> runs_;  // including what this plan adds
    std::int64_t now_;
    std::int64_t handled_until_;  // no tick up to this time is pending
    bool is_requested_;
    bool is_held_;  // the other side of a network partition may start the same run
    RunPlan out_{};
};

}  // namespace

RunPlan plan_runs(const View& view, const job::Spec& spec, const Note& note, WallTime now) {
    if (view.is_expired(spec)) return {};  // It has no slots, so every run would fail.
    return RunPlanner{view, spec, note, now}.plan();
}

}  // namespace shoal::placement
