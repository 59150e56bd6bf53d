#include "cli/jobs/settling.h"

#include "cli/jobs/batches.h"
#include "cli/jobs/release.h"
#include "node/api/progress.h"
#include "node/api/replicas.h"
#include "node/base/cause.h"

#include <algorithm>

namespace shoal::cli {

using std::chrono::milliseconds;

std::string slot_name(const std::string& job, const api::Slot& slot) {
    const auto owner = slot.of;  // where nothing runs yet, too
    return api::replica_name(job, slot.index, owner.empty() ? slot.node : owner);
}

bool is_global(const Job& job) {
    return job.mode == "global";
}

bool is_well(const api::Slot& slot) {
    return api::is_healthy_or_complete(slot.state);
}

std::uint64_t count_well(const Job& job) {
    return api::release_status(job, WallTime{}).healthy;  // The counts do not depend on the time.
}

Job looking_ahead(Job job) {
    // A run in progress is not part of the change that is waited for.
    if (!job.trigger.empty()) job.slots.clear();
    for (auto& slot : job.slots) {
        if (!slot.outdated) continue;
        if (slot.successor) {
            static_cast<api::Replica&>(slot) = *slot.successor;
        } else {
            slot.state = "outdated";
            slot.detail = {};
        }
    }
    return job;
}

bool is_settled(const Job& job, WallTime now) {
    return api::release_status(job, now).steady;
}

bool Settling::note(milliseconds now, const std::string& name, const api::Slot& slot) {
    const auto [at, first] = slots_.try_emplace(
        name, Slot{slot.state, now, slot.epoch, slot.restarts, std::uint64_t{0}});
    auto& known = at->second;
    const bool same = !first && known.state == slot.state && known.epoch == slot.epoch &&
                      known.restarts == slot.restarts;
    if (!first && !is_batch_replica(slot)) {  // A batch has its own limit of retries.
        const auto before = known.epoch == slot.epoch ? known.restarts : 0;
        known.crashes += slot.restarts > before ? slot.restarts - before : 0;
    }
    if (known.state != slot.state || known.epoch != slot.epoch) known.since = now;
    known.state = slot.state;
    known.epoch = slot.epoch;
    known.restarts = slot.restarts;
    return same;
}

bool Settling::crashes(milliseconds now, const Slot& slot) const {
    const bool has_failed = slot.state == "failed" || slot.has_failed_companion;
    if (has_failed && now - slot.since >= kGivenUp) return true;
    return !api::is_healthy_or_complete(slot.state) && slot.crashes >= kCrashesMax;
}

void Settling::observe(milliseconds now, const std::vector<Job>& jobs) {
    bool all_well = true;
    bool same = true;
    bool lasting = false;  // is there a replica that could still fall over?
    std::map<std::string, Slot> gone = slots_;
    for (std::size_t i = 0; i < awaited_.size(); ++i) {
        const Job& job = i < jobs.size() ? jobs[i] : Job{};
        const auto release = api::release_status(job, WallTime{});
        if (!job.json.is_object() || job.generation < awaited_[i].generation ||
            release.healthy < release.wanted) {
            all_well = false;
        }
        for (const auto& slot : job.slots) {
            const auto name = slot_name(awaited_[i].name, slot);
            same = note(now, name, slot) && same;
            // After a failed release, the details of all slots repeat the cause of that failure.
            slots_.at(name).has_failed_companion =
                slot.detail.code.cause == Cause::CompanionFailed && !has_failed_release(job);
            gone.erase(name);
            lasting = lasting || slot.state == "healthy";
        }
    }
    for (const auto& [name, slot] : gone) {
        slots_.erase(name);
    }
    if (!all_well || !same) steady_since_.reset();
    if (all_well && !steady_since_) steady_since_ = now;
    update_stage(now, lasting);
}

void Settling::update_stage(milliseconds now, bool lasting) {
    const bool long_enough = steady_since_ && (!lasting || now - *steady_since_ >= steady_after_);
    stage_ = long_enough ? Stage::Settled : steady_since_ ? Stage::Steady : Stage::Going;
    for (const auto& [name, slot] : slots_) {
        if (!crashes(now, slot)) continue;
        stage_ = Stage::Crashing;
        crashing_ = name;
        return;
    }
}

std::optional<milliseconds> Settling::pending_since() const {
    std::optional<milliseconds> earliest;
    for (const auto& [name, slot] : slots_) {
        if (slot.state != "pending") continue;
        earliest = std::min(earliest.value_or(slot.since), slot.since);
    }
    return earliest;
}

std::optional<milliseconds> Settling::unplaced_since() const {
    auto earliest = pending_since();
    for (const auto& [name, slot] : slots_) {
        if (slot.state == "outdated")
            earliest = std::min(earliest.value_or(slot.since), slot.since);
    }
    return earliest;
}

}  // namespace shoal::cli
