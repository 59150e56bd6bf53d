#include "placement/rules/runs/chain.h"

#include "node/base/mutant.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/implied.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <utility>

namespace shoal::placement {
namespace {

std::optional<StepRun> first_failed_dependency(const View& view, const StepRun& step) {
    std::optional<StepRun> out;
    const job::Spec* spec = view.spec(step.job);
    // A run that has a node was past its dependencies.
    if (spec == nullptr || step.run->no_deps || step.run->node != NodeId{}) return out;
    for (const After& after : spec->after) {
        const RunRecord* run = last_attempt(view.notes.joined(after.job).runs, step.run->for_ms);
        if (!after.required || run == nullptr || !has_failed(*run)) continue;
        if (job::project_of(after.job) != job::project_of(step.job)) continue;
        if (run->time_ms < step.run->time_ms) continue;  // The step waits for a new attempt.
        if (!out || run->ended_ms < out->run->ended_ms) out = StepRun{after.job, run};
    }
    return out;
}

// A depth-first search. It has its own stack, because users decide how long a chain is.
std::vector<ChainStep> ordered_steps(const View& view, const job::Spec& last) {
    std::vector<ChainStep> out;
    std::set<std::string> seen{last.name};
    std::vector<std::pair<const job::Spec*, std::size_t>> path{{&last, 0}};
    while (!path.empty()) {
        auto& [spec, next] = path.back();
        if (next == spec->after.size()) {
            out.push_back({.spec = spec});
            path.pop_back();
            continue;
        }
        const job::Spec* step = view.spec(spec->after[next++].job);
        if (step != nullptr && job::has_trigger(*step) && seen.insert(step->name).second) {
            path.emplace_back(step, 0);
        }
    }
    return out;
}

// True if a takeover has replaced the volume's data of that time with an earlier copy.
bool has_lost_time(const View& view, const VolumeId& id, std::int64_t time_ms) {
    // The time of a claim may lag by half a second, and the standby's clock may be slightly ahead.
    constexpr std::int64_t kClockMarginMs = 1'000;
    const auto holder = view.holder(id);
    if (!holder) return false;
    const VolumeRecord& record = view.volumes.at(id).at(*holder);
    WallTime replaced = record.since;
    for (std::size_t left = record.ancestors.size(); left > 0; --left) {
        const Ancestor& ancestor = record.ancestors[left - 1];
        if (time_ms > ancestor.copied.ms - kClockMarginMs && time_ms <= replaced.ms) return true;
        replaced = ancestor.since;
    }
    return false;
}

bool has_lasting_result(const View& view, const job::Spec& step, const RunRecord* run) {
    return run != nullptr && has_succeeded(*run) && !lost_writes(view, step, *run);
}

}  // namespace

std::optional<VolumeId> lost_writes(const View& view, const job::Spec& step, const RunRecord& run) {
    if (!has_succeeded(run) || view.volumes.empty()) return std::nullopt;
    for (const job::Spec* spec : with_dependencies(view, step)) {
        if (spec->container.mounts.empty()) continue;
        for (const WantedSlot& slot : slots_when_running(view, *spec)) {
            for (const VolumeId& id : volumes_of(spec->container.mounts, slot.index)) {
                if (has_lost_time(view, id, run.ended_ms) && !may_recreate(view, *spec, id))
                    return id;
            }
        }
    }
    return std::nullopt;
}

const RunRecord* last_attempt(const std::vector<RunRecord>& runs, std::int64_t for_ms,
                              std::int64_t before_ms) {
    const auto found = std::ranges::find_if(runs, [&](const RunRecord& run) {
        return was_started(run) && run.for_ms / 1000 == for_ms / 1000 && run.time_ms < before_ms;
    });
    return found == runs.end() ? nullptr : &*found;
}

const RunRecord* last_failed_run(const std::vector<RunRecord>& runs) {
    const auto found = std::ranges::find_if(runs, [&](const RunRecord& run) {
        return has_failed(run) && last_attempt(runs, run.for_ms) == &run;
    });
    return found == runs.end() ? nullptr : &*found;
}

const RunRecord* run_of_step(const View& view, const job::Spec& step,
                             const std::vector<RunRecord>& runs, const job::LatestRun& later) {
    if (later.resume != job::Resume::No && !SHOAL_MUTANT(ResumeRepeatsSteps)) {
        const RunRecord* earlier = last_attempt(runs, later.for_ms, later.time_ms);
        if (has_lasting_result(view, step, earlier)) return earlier;
    }
    const RunRecord* out = nullptr;
    for (const RunRecord& run : runs) {
        if (was_started(run) && run.time_ms >= later.time_ms) out = &run;
    }
    return out;
}

bool lacks_record(const std::vector<RunRecord>& runs, std::int64_t for_ms, job::Resume resume) {
    return resume == job::Resume::RecordedSteps && last_attempt(runs, for_ms) == nullptr;
}

StepRun first_failure(const View& view, StepRun step) {
    // Concurrent writes can make the dependencies circular.
    std::set<std::string> seen;
    while (seen.insert(step.job).second) {
        auto earlier = first_failed_dependency(view, step);
        if (earlier) step = std::move(*earlier);
    }
    return step;
}

std::vector<ChainStep> chain_steps(const View& view, const job::Spec& last, std::int64_t for_ms) {
    auto out = ordered_steps(view, last);
    std::set<std::string> needed{last.name};
    for (std::size_t left = out.size(); left > 0; --left) {
        ChainStep& step = out[left - 1];
        step.run = last_attempt(view.notes.joined(step.spec->name).runs, for_ms);
        step.is_resumed =
            needed.contains(step.spec->name) && !has_lasting_result(view, *step.spec, step.run);
        if (!step.is_resumed) continue;
        for (const After& after : step.spec->after) {
            needed.insert(after.job);
        }
    }
    return out;
}

}  // namespace shoal::placement
