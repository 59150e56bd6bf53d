#include "placement/controllers/expiry.h"

#include "node/base/mutant.h"
#include "placement/controllers/removal.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>

namespace shoal::placement {
namespace {

// A job that the node sees within this time after it has settled may have been written long ago.
constexpr Duration kExpiryStartup = std::chrono::seconds{5};

bool has_running_replica(const View& view, const std::string& name) {
    for (const auto& [slot, claims] : view.claims_of_job(name)) {
        for (const auto& [owner, claim] : claims) {
            const bool runs = is_live(claim.state) || claim.state == ClaimState::Draining;
            if (runs && !view.has_left(owner.first)) return true;
        }
    }
    return false;
}

}  // namespace

void ExpiryController::step(Instant now, WallTime wall, const ViewChanges& changes, Effects& out) {
    if (startup_ends_ == kNever) startup_ends_ = now + kExpiryStartup;
    auto volumes = changes.volumes;
    for (const auto& name : changes.jobs) {
        track_job(now, wall, name);
        add_volumes_of(name, volumes);
    }
    for (const VolumeId& id : volumes) {
        track_volume(now, wall, id, out);
    }
    if (changes.nodes) jobs_.change_all([](Countdown& job) { job.check_at = Instant{}; });
    if (SHOAL_MUTANT(ExpireByWall)) {
        jobs_.change_all([&](Countdown& job) {
            if (job.expires <= wall && job.deadline > now) job.deadline = job.check_at = now;
        });
    }
    for (const auto& name : jobs_.due(now)) {
        check_job(now, *view_.spec(name), out);
    }
    for (const VolumeId& id : volumes_.due(now)) {
        check_volume(now, id, out);
    }
}

Instant ExpiryController::wakeup() const {
    return std::min(jobs_.next(), volumes_.next());
}

// A running node counts the whole time to live from the moment it sees a renewal, so no wall clock
// can shorten it. Only a node that has just started reads the remaining time from its wall clock.
void ExpiryController::track_job(Instant now, WallTime wall, const std::string& name) {
    const job::Spec* spec = view_.spec(name);
    if (spec == nullptr || spec->ttl_ms == 0) {
        if (jobs_.find(name) != nullptr) jobs_.erase(name);
        return;
    }
    Countdown& job = jobs_.change(name);
    job.check_at = Instant{};
    if (job.deadline != kNever && job.expires == spec->expires) return;
    const Duration whole = std::chrono::milliseconds{spec->ttl_ms};
    job.expires = spec->expires;
    job.deadline =
        now + (now < startup_ends_ ? time_until(spec->expires, wall, spec->ttl_ms) : whole);
}

// Adds this node's expiring volumes that the job mounts.
void ExpiryController::add_volumes_of(const std::string& name, std::set<VolumeId>& out) const {
    const auto& expiring = volumes_.all();
    const job::Spec* spec = expiring.empty() ? nullptr : view_.spec(name);
    if (spec == nullptr) return;
    for (const Mount& mount : spec->container.mounts) {
        for (auto at = expiring.lower_bound({mount.source, 0});
             at != expiring.end() && at->first.name == mount.source; ++at) {
            out.insert(at->first);
        }
    }
}

// A volume expires with the last of the jobs that mount it. A job without a time to live makes it
// permanent.
void ExpiryController::track_volume(Instant now, WallTime wall, const VolumeId& id, Effects& out) {
    const VolumeRecord* record = held_.find(id);
    if (record == nullptr || record->expires == WallTime{}) {
        if (volumes_.find(id) != nullptr) volumes_.erase(id);
        return;
    }
    const WallTime recorded = record->expires;
    Countdown& volume = volumes_.change(id);
    volume.check_at = Instant{};
    const auto users = view_.users.find(id.name);
    if (users == view_.users.end()) {
        constexpr auto kAnyTtl = std::numeric_limits<std::uint32_t>::max();
        if (volume.deadline == kNever) volume.deadline = now + time_until(recorded, wall, kAnyTtl);
        return;
    }
    volume.deadline = Instant{};
    volume.expires = {};
    for (const auto& name : users->second) {
        const Countdown* job = jobs_.find(name);
        if (job == nullptr) {
            volumes_.erase(id);
            actions_.set_volume_expiry(id, WallTime{}, out);
            return;
        }
        volume.deadline = std::max(volume.deadline, job->deadline);
        volume.expires = std::max(volume.expires, job->expires);
    }
    if (volume.expires != recorded) actions_.set_volume_expiry(id, volume.expires, out);
}

void ExpiryController::check_job(Instant now, const job::Spec& spec, Effects& out) {
    Countdown& job = jobs_.change(spec.name);
    job.check_at = job.deadline;
    if (job.check_at > now) return;
    if (!view_.is_expired(spec)) actions_.expire_job(now, spec, out);
    job.rank.refresh(view_, spec.name);
    // A change of the nodes or of the job's claims makes the job due again.
    const bool may_delete = job.rank.is_first() && !has_running_replica(view_, spec.name);
    job.check_at = may_delete ? deletion_allowed_at(view_) : kNever;
    if (job.check_at > now) return;
    job.check_at = now + retry_after_;
    out.push_back(WriteJob{.job = spec.name, .after = view_.jobs.at(spec.name).gen});
}

void ExpiryController::check_volume(Instant now, const VolumeId& id, Effects& out) {
    Countdown& volume = volumes_.change(id);
    // After a start, the jobs that mount the volume may be seen later than the volume.
    volume.check_at = std::max(volume.deadline, startup_ends_);
    if (volume.check_at > now) return;
    volume.check_at = now + retry_after_;
    if (view_.users.contains(id.name) || deletion_allowed_at(view_) > now) return;
    actions_.remove_volume(id, out);
    if (held_.find(id) == nullptr) volumes_.erase(id);
}

}  // namespace shoal::placement
