#include "placement/controllers/removal.h"

#include "node/base/mutant.h"
#include "placement/rules/pins.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace shoal::placement {
namespace {

// In a large cluster a node does not synchronize with every member soon. After this time, a
// member's changes have reached it through other members.
constexpr Duration kChangesSpreadWithin = std::chrono::seconds{30};

// From when on a slot counts as ended, if the view stays as it is: one replica has finished, and
// all others that may still run are on lost nodes.
Instant slot_ends_at(const View& view, const Delays& delays, const job::Spec& spec,
                     std::uint32_t index) {
    bool finished = false;
    Instant out{};
    for (const auto& [key, claim] : view.claims_at({spec.name, index})) {
        if (SHOAL_MUTANT(RemoveTooSoon) && claim.state == ClaimState::Healthy) return Instant{};
        finished = finished || is_over(claim, spec);
        if (is_live(claim.state)) out = std::max(out, lost_at(view, delays, key.first, spec));
    }
    return finished ? out : kNever;
}

// The same for all slots. A job without slots is stopped, and does not count as ended.
Instant job_ends_at(const View& view, const Delays& delays, const job::Spec& spec) {
    const auto slots = wanted_slots(view, spec);
    Instant out = slots.empty() ? kNever : Instant{};
    for (const WantedSlot& slot : slots) {
        out = std::max(out, slot_ends_at(view, delays, spec, slot.index));
        if (out == kNever) break;
    }
    return out;
}

}  // namespace

Instant deletion_allowed_at(const View& view) {
    if (SHOAL_MUTANT(RemoveInACut)) return {};
    for (const auto& [node, peer] : view.peers) {
        if (peer.standing != Standing::Left && !present(peer.standing)) return kNever;
    }
    return view.unsynced.all_present_for(kChangesSpreadWithin);
}

bool has_volume_expired(const View& view, const VolumeId& id, const VolumeRecord& record,
                        WallTime wall) {
    if (record.expires == WallTime{} || record.expires > wall) return false;
    const auto users = view.users.find(id.name);
    return users == view.users.end() || std::ranges::all_of(users->second, [&](const auto& name) {
               return view.is_expired(*view.spec(name));
           });
}

DueDeletions count_due_deletions(const View& view, Instant now, WallTime wall) {
    DueDeletions out;
    for (const auto& [name, known] : view.jobs) {
        const job::Spec* spec = view.spec(name);
        if (spec == nullptr) continue;
        if (view.is_expired(*spec)) {
            ++out.expired_jobs;
        } else if (spec->remove_after_ms != 0 && job_ends_at(view, {}, *spec) <= now) {
            ++out.finished_jobs;
        }
    }
    for (const auto& [id, records] : view.volumes) {
        for (const auto& [node, record] : records) {
            if (has_volume_expired(view, id, record, wall)) ++out.expired_volumes;
        }
    }
    return out;
}

std::vector<std::string> expired_route_secrets(const View& view, const std::string& name) {
    std::vector<std::string> out;
    const auto has_expired = [&](const std::string& user) {
        if (view.is_retired(user)) return view.marked(user)->ttl_ms != 0;
        return view.spec(user) != nullptr && view.is_expired(*view.spec(user));
    };
    if (!has_expired(name)) return out;
    const std::string project{job::project_of(name)};
    const auto prefix = "route." + project + ".";
    const auto& all = view.secrets.all();
    for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix);
         ++at) {
        const auto users = view.secrets.users(at->first);
        if (at->second.project == project && !users.empty() &&
            std::ranges::all_of(users, has_expired))
            out.push_back(at->first);
    }
    return out;
}

void RemovalController::step(Instant now, WallTime /*wall*/, const ViewChanges& changes,
                             Effects& out) {
    for (const auto& name : changes.jobs) {
        const job::Spec* spec = view_.spec(name);
        if (spec != nullptr && spec->remove_after_ms != 0 && !SHOAL_MUTANT(KeepEndedJobs)) {
            jobs_.change(name).check_at = Instant{};
        } else if (jobs_.find(name) != nullptr) {
            jobs_.erase(name);
        }
    }
    if (changes.nodes) jobs_.change_all([](Job& job) { job.check_at = Instant{}; });
    for (const auto& name : jobs_.due(now)) {
        check(now, *view_.spec(name), jobs_.change(name), out);
    }
}

void RemovalController::check(Instant now, const job::Spec& spec, Job& job, Effects& out) const {
    const Instant ends_at = job_ends_at(view_, delays_, spec);
    if (ends_at > now) job.ended_at.reset();
    job.rank.refresh(view_, spec.name);
    // The stand-ins keep the time too, so that the loss of the first node does not restart it.
    job.check_at = job.rank.is_first_or_stand_in() ? ends_at : kNever;
    if (job.check_at > now) return;
    const Instant ended_at = job.ended_at.value_or(now);
    job.ended_at = ended_at;
    job.check_at = ended_at + std::chrono::milliseconds{spec.remove_after_ms};
    if (job.check_at > now) return;
    job.check_at = deletion_allowed_at(view_);
    if (job.check_at > now) return;
    job.check_at = now + retry_after_;
    if (job.rank.is_first()) {
        out.push_back(WriteJob{.job = spec.name, .after = view_.jobs.at(spec.name).gen});
    }
}

}  // namespace shoal::placement
