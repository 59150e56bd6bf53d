#include "cli/jobs/settling.h"

#include "cli/jobs/batches.h"
#include "node/api/release_status.h"
#include "node/api/replicas.h"

#include <algorithm>

namespace shoal::cli {

using std::chrono::milliseconds;

std::string slot_name(const std::string& job, const Json& slot) {
    const auto owner = text_at(slot, "of");  // where nothing runs yet, too
    return api::replica_name(job, count_at(slot, "index"),
                             owner.empty() ? text_at(slot, "node") : owner);
}

bool is_global(const Json& job) {
    return text_at(job, "mode") == "global";
}

bool is_well(const Json& slot) {
    return api::is_healthy_or_complete(text_at(slot, "state"));
}

std::uint64_t count_well(const Json& job) {
    return api::read_release(job, WallTime{}).healthy;  // The counts do not depend on the time.
}

Json looking_ahead(Json job) {
    // A run in progress is not part of the change that is waited for.
    if (job.contains("trigger")) job["slots"] = Json::array();
    const auto slots = job.find("slots");
    if (slots == job.end()) return job;
    for (auto& slot : *slots) {
        if (!is_set(slot, "outdated")) continue;
        const auto successor = member(slot, "successor");
        slot["detail"] = "";
        if (successor.is_object()) {
            slot.update(successor);
        } else {
            slot["state"] = "outdated";
        }
    }
    return job;
}

bool is_settled(const Json& job, WallTime now) {
    return api::read_release(job, now).steady;
}

bool Settling::note(milliseconds now, const std::string& name, const Json& slot) {
    const auto state = text_at(slot, "state");
    const auto epoch = count_at(slot, "epoch");
    const auto restarts = count_at(slot, "restarts");
    const auto [at, first] =
        slots_.try_emplace(name, Slot{state, now, epoch, restarts, std::uint64_t{0}});
    auto& known = at->second;
    const bool same =
        !first && known.state == state && known.epoch == epoch && known.restarts == restarts;
    if (!first && !is_batch_replica(slot)) {  // A batch has its own limit of retries.
        const auto before = known.epoch == epoch ? known.restarts : 0;
        known.crashes += restarts > before ? restarts - before : 0;
    }
    if (known.state != state || known.epoch != epoch) known.since = now;
    known.state = state;
    known.epoch = epoch;
    known.restarts = restarts;
    return same;
}

bool Settling::crashes(milliseconds now, const Slot& slot) const {
    if (slot.state == "failed" && now - slot.since >= kGivenUp) return true;
    return !api::is_healthy_or_complete(slot.state) && slot.crashes >= kCrashesMax;
}

void Settling::observe(milliseconds now, const std::vector<Json>& jobs) {
    bool all_well = true;
    bool same = true;
    bool lasting = false;  // is there a replica that could still fall over?
    std::map<std::string, Slot> gone = slots_;
    for (std::size_t i = 0; i < awaited_.size(); ++i) {
        const Json& job = i < jobs.size() ? jobs[i] : Json{};
        const auto release = api::read_release(job, WallTime{});
        if (!job.is_object() || count_at(job, "generation") < awaited_[i].generation ||
            release.healthy < release.wanted) {
            all_well = false;
        }
        for (const auto& slot : items_at(job, "slots")) {
            const auto name = slot_name(awaited_[i].name, slot);
            same = note(now, name, slot) && same;
            gone.erase(name);
            lasting = lasting || text_at(slot, "state") == "healthy";
        }
    }
    for (const auto& [name, slot] : gone) {
        slots_.erase(name);
    }
    if (!all_well || !same) steady_since_.reset();
    if (all_well && !steady_since_) steady_since_ = now;
    const bool long_enough =
        steady_since_ && (!lasting || now - *steady_since_ >= api::kSteadyAfter);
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
