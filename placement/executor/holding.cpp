// The executor and its volumes: it takes a volume together with the promise that wants it, tells
// everybody, and keeps it for good once something has run with it. Also: replicas that cannot run
// beside one another.
#include "node/base/mutant.h"
#include "node/job/volume_users.h"
#include "placement/executor/admission.h"
#include "placement/executor/executor.h"
#include "placement/executor/handover.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/copy_rules.h"
#include "placement/rules/handover.h"
#include "placement/rules/implied.h"
#include "placement/rules/release_rules.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/upkeep.h"
#include "placement/rules/volume_identity.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

constexpr Duration kStartPoll = std::chrono::milliseconds{250};

std::vector<VolumeId> volumes_of(const Promise& promise) {
    return volumes_of(promise.spec.container.mounts, promise.slot.index);
}

// The job that a volume of this promise goes with; empty for one that has a name of its own.
std::string owner_of(const Promise& promise, const VolumeId& id) {
    const auto& mounts = promise.spec.container.mounts;
    const bool implied = std::any_of(mounts.begin(), mounts.end(), [&](const Mount& mount) {
        return mount.implied && mount.source == id.name;
    });
    return implied ? promise.slot.job : std::string{};
}

// A job outside all projects counts only as the creator, so that inspecting an older volume does
// not take it from its project.
void record_use(std::string_view project, VolumeRecord& record) {
    auto& projects = record.projects;
    if (!record.used && project.empty()) project = job::kNoProject;
    if (record.used && projects.empty() && !project.empty())
        projects.emplace_back(job::kUnknownUsers);
    record.used = true;
    if (project.empty() || projects.size() >= kVolumeProjectsMax) return;
    if (std::ranges::find(projects, project) == projects.end()) projects.emplace_back(project);
}

bool is_mounted_by(const Promise& promise, const ContainerId& container, const VolumeId& id) {
    return std::ranges::any_of(promise.spec.container.mounts, [&](const Mount& mount) {
        return mount.kind == MountKind::Volume && mount.source == id.name &&
               mount.container == container.name;
    });
}

// If the majority places a slot again and knows of no volume, its node was forgotten. The new
// volume has to stay current when that node returns, however soon.
std::uint64_t first_version(const View& view, const VolumeId& id, const Promise& promise,
                            WallTime now) {
    const auto version = new_volume_version(view, id, now);
    return promise.epoch > 1 && view.reaches_majority() ? std::max(version, version_at(now))
                                                        : version;
}

DeleteVolume deletion_with_job(const VolumeId& id, const VolumeRecord& record) {
    return {.volume = id, .recoverable = goes_to_trash(record)};
}

bool is_kept_for_owner(const View& view, const VolumeRecord& record, const VolumeId& id) {
    const job::Spec* owner = view.stored(record.job);
    return owner != nullptr &&
           std::ranges::count(owner->container.mounts, id.name, &Mount::source) != 0;
}

bool writes_to(const Promise& promise, const VolumeId& id) {
    return std::ranges::any_of(promise.spec.container.mounts, [&](const Mount& mount) {
        return mount.kind == MountKind::Volume && mount.source == id.name && !mount.read_only;
    });
}

// A replica that writes to a volume of `next` and must end first, as after a service was renamed:
// its job is removed or stopped, or `competes` is true of it. Returns null if there is none.
const Promise* previous_writer(const Ledger& ledger, const Promise& next, const auto& competes) {
    if (SHOAL_MUTANT(StartBesideRemoved)) return nullptr;
    for (const VolumeId& id : volumes_of(next)) {
        for (const Promise* other : ledger.with_volume(id)) {
            const bool departs = other->draining && other->slot.job != next.slot.job &&
                                 (other->reason == StopReason::JobDeleted ||
                                  other->reason == StopReason::ScaledDown);
            if ((departs || competes(*other)) && writes_to(*other, id) && writes_to(next, id))
                return other;
        }
    }
    return nullptr;
}

// The first volume with which the host would not start the replica now.
std::optional<VolumeId> delaying_volume(const View& view, const VolumeBook& own,
                                        const Promise& promise) {
    for (const VolumeId& id : volumes_of(promise)) {
        const VolumeRecord* record = own.find(id);
        if (record != nullptr && delays_start(view, id, *record)) return id;
    }
    return std::nullopt;
}

// While a copy of a volume is known, only its holder may use it: no node creates an empty one, or
// returns to a stale one.
bool is_barred_by_copies(const View& view, const VolumeBook& own, const job::Spec& spec,
                         std::uint32_t index) {
    const auto volumes = volumes_of(spec.container.mounts, index);
    return mounts_locked_volume(view, spec, index) ||
           std::any_of(volumes.begin(), volumes.end(), [&](const VolumeId& id) {
               return has_copy(view, id) &&
                      (own.find(id) == nullptr || view.holder(id) != view.self);
           });
}

}  // namespace

// True if this node may not have a volume that the slot needs: another one counts for its holder
// and is not given up, or it has to be there already and is not.
bool Executor::must_not_have(const job::Spec& spec, std::uint32_t index) const {
    if (SHOAL_MUTANT(IgnoreVolumes)) return false;
    if (is_barred_by_copies(view_, volumes_, spec, index)) return true;
    // What has to be there already is never made here, not even when no node has it any more.
    for (const Mount& mount : spec.container.mounts) {
        const VolumeId id{mount.source, mount.shared ? 0 : index};
        const bool misses = mount.kind == MountKind::Volume && mount.external &&
                            volumes_.find(id) == nullptr && !SHOAL_MUTANT(MakeMissing);
        if (misses) return true;
    }
    for (const VolumeId& id : volumes_of(spec.container.mounts, index)) {
        const auto known = view_.volumes.find(id);
        if (known == view_.volumes.end()) continue;
        const VolumeRecord* own = volumes_.find(id);
        for (const auto& [node, record] : known->second) {
            if (node == view_.self) continue;
            const bool given_up = may_leave_behind(view_, spec, node, id, !record.job.empty());
            const bool behind_ours =
                own != nullptr &&
                (view_.has_left(node) || holds_before(view_.self, *own, node, record));
            if (!given_up && !behind_ours) return true;
        }
    }
    return false;
}

void Executor::take_volumes(const Promise& promise, Batch& rows) {
    for (const VolumeId& id : volumes_of(promise)) {
        const VolumeRecord* own = volumes_.find(id);
        VolumeRecord record =
            own != nullptr ? *own
                           : VolumeRecord{.version = first_version(view_, id, promise, wall_),
                                          .since = wall_,
                                          .expires = promise.spec.expires,
                                          .owner = view_.self};
        bool behind = own == nullptr;
        if (record.job.empty()) {
            record.job = owner_of(promise, id);
            behind = behind || !record.job.empty();
        }
        if (const auto known = view_.volumes.find(id); known != view_.volumes.end()) {
            for (const auto& [node, other] : known->second) {
                if (node == view_.self || holds_before(view_.self, record, node, other)) continue;
                // The other holder was given up. From now on the volume is the one on this node.
                behind = true;
                record.version = new_volume_version(view_, id, wall_);
                record.owner = view_.self;
            }
        }
        if (behind) rows.push_back(volumes_.put(id, record));
    }
}

void Executor::publish_volumes(const Promise& promise, Effects& out) const {
    for (const VolumeId& id : volumes_of(promise)) {
        if (const VolumeRecord* record = volumes_.find(id)) {
            out.push_back(PublishVolume{id, *record});
        }
    }
}

// Something runs with these volumes: from now on there may be data in them, newer than in
// directories that were only found. A used volume is never created again, so a volume of a pod
// stays unused until a container that mounts it has run.
void Executor::use_volumes(const ContainerId& id, Effects& out) {
    const Promise* promise = ledger_.find(replica_id(id));
    if (promise == nullptr) return;
    const Run* run = runs_.find(replica_id(id));
    const bool has_started =
        listed_ && run != nullptr && !run->running && !run->stopping && !run->restarting;
    Batch rows;
    for (const VolumeId& volume : volumes_of(*promise)) {
        const VolumeRecord* known = volumes_.find(volume);
        if (known == nullptr || !(known->used || is_mounted_by(*promise, id, volume))) continue;
        VolumeRecord record = *known;
        record_use(job::project_of(promise->spec.name), record);
        // The consent to an empty directory holds for one start.
        if (has_started && record.condition == VolumeCondition::Reset &&
            is_mounted_by(*promise, id, volume))
            record.condition = VolumeCondition::Sound;
        if (record.version == kVersionFound && may_outrank(view_, volume, record, settled_)) {
            record.version = version_at(wall_);
            record.owner = view_.self;
        }
        if (writes_to(*promise, volume)) mark_opened(view_, promise->spec, record);
        if (record != *known) rows.push_back(volumes_.put(volume, record));
    }
    if (rows.empty()) return;
    out.push_back(Persist{++last_token_, std::move(rows)});
    publish_volumes(*promise, out);
}

// Gives up volumes that nothing has ever run with and that no other promise wants, so that they do
// not tie the slot to this node.
void Executor::drop_unused_volumes(const Promise& promise, Batch& rows, Effects& out) {
    for (const VolumeId& id : volumes_of(promise)) {
        const VolumeRecord* record = volumes_.find(id);
        if (record == nullptr || record->used) continue;
        if (!ledger_.with_volume(id).empty()) continue;
        const bool goes = !record->job.empty();  // A failed start may have left a directory.
        rows.push_back(volumes_.erase(id));
        out.push_back(PublishVolume{id, std::nullopt});
        if (goes) out.push_back(DeleteVolume{id});
    }
}

// Deletes the volumes that go with a deleted job. If a replica still has one, it goes when that
// replica has ended.
void Executor::drop_volumes_of(const std::string& job, Effects& out) {
    if (view_.is_retired(job)) return;
    std::vector<DeleteVolume> gone;
    for (const auto& [id, record] : volumes_.all()) {
        if (record.job == job) gone.push_back(deletion_with_job(id, record));
    }
    for (const DeleteVolume& order : gone) {
        remove_volume(order, out);
    }
}

void Executor::drop_volumes_of(const Promise& over, Effects& out) {
    const bool deleted =
        view_.is_deleted(over.spec) || (over.draining && over.reason == StopReason::JobDeleted);
    if (!deleted) return;
    for (const VolumeId& id : volumes_of(over)) {
        const VolumeRecord* record = volumes_.find(id);
        // A retired job may return, even before its replica has stopped.
        if (record == nullptr || is_kept_for_owner(view_, *record, id)) continue;
        // Another job may mount the volume by its name, and may have outlived its owner.
        const auto owner = view_.jobs.find(record->job);
        const bool is_owner_deleted = owner != view_.jobs.end() && !owner->second.spec;
        if (record->job == over.slot.job || is_owner_deleted)
            remove_volume(deletion_with_job(id, *record), out);
    }
}

// ---- ports

// Gives replicas other host ports where a job names one that the node had chosen. They keep
// running: the node's network follows the ledger, and other nodes follow the claim.
void Executor::move_displaced_ports(Effects& out) {
    if (!listed_ || SHOAL_MUTANT(KeepChosenPorts)) return;
    for (const ContainerId& id : ledger_.displaced()) {
        if (!is_synced(id) || !ledger_.move_ports(id)) continue;
        out.push_back(Persist{++last_token_, {ledger_.row(*ledger_.find(id))}});
        say(id, out);
        tell(id, "gets another host port",
             own_words("a job publishes the one that the node had chosen"), out);
    }
}

// ---- one after the other

// The epoch of the replica of the same slot on this node that has to end before the new one starts:
// the award says so, or both use a volume, unless an update only reads it. 0: none.
Epoch Executor::predecessor(const Award& award, const AwardedSlot& wanted) const {
    const SlotId slot{award.spec.name, wanted.index};
    if (wanted.stop_first && wanted.replaces && wanted.replaces->node == view_.self &&
        ledger_.find({slot, wanted.replaces->epoch}) != nullptr) {
        return wanted.replaces->epoch;
    }
    if (volumes_of(award.spec.container.mounts, wanted.index).empty()) return 0;
    Epoch last = 0;
    bool overlaps = wanted.replaces && wanted.replaces->kind == ReplaceKind::Moved &&
                    !writes_to_volume(award.spec);
    for (auto at = ledger_.all().lower_bound({slot, 0});
         at != ledger_.all().end() && at->first.slot == slot; ++at) {
        last = at->first.epoch;
        overlaps = overlaps && !writes_to_volume(at->second.spec);
    }
    return overlaps ? 0 : last;
}

// True if the replica has to wait for its own claim, or for its predecessor to end. That one is
// then stopped.
bool Executor::waits_for_another(Instant now, const ContainerId& id, Effects& out) {
    const Promise* promise = ledger_.find(id);
    const bool waits_for_claim = awaits_own_claim(view_, *promise);
    runs_.change(id).waits_for_claim = waits_for_claim;
    if (waits_for_claim) {
        set_state(now, id, ClaimState::Awarded, {}, out);
        return true;
    }
    if (Admission{*this, now}.waits_for_victims(id, out)) return true;
    Handover handover{*this, now, id, out};
    if (handover.waits_for_dependencies() || handover.waits_for_hook() ||
        handover.waits_for_images() || handover.waits_for_former_writer())
        return true;
    const bool waits_for_stop = predecessor_runs(view_, *promise);
    runs_.change(id).waits_for_stop = waits_for_stop;
    if (waits_for_stop) {
        const auto node = view_.name_of(promise->replaces->node);
        set_state(now, id, ClaimState::Awarded,
                  own_words("waits for the replica on " + node + " to stop"), out);
        return true;
    }
    const auto competes = [&](const Promise& other) {
        const Run* run = runs_.find({other.slot, other.epoch});
        return run != nullptr && run->state != ClaimState::Awarded &&
               are_competing_successors(view_, id.slot.job, other.slot.job);
    };
    const auto poll = [&](std::string reason) {
        auto detail = own_words(std::move(reason));
        if (runs_.find(id)->detail != detail)
            set_state(now, id, ClaimState::Awarded, std::move(detail), out);
        runs_.change(id).act_at = now + kStartPoll;
    };
    if (const Promise* writer = previous_writer(ledger_, *promise, competes)) {
        poll("waits for " + to_string(writer->slot) + " to stop writing to its volume");
        return true;
    }
    const ContainerId before{id.slot, promise->after};
    const Run* other = runs_.find(before);
    if (promise->after == 0 || other == nullptr) return false;
    if (SHOAL_MUTANT(StartBeside)) return false;
    const auto delayed = delaying_volume(view_, volumes_, *promise);
    if (delayed && other->running && !other->stopping) {
        poll("cannot start with volume " + to_string(*delayed) +
             ", so the previous replica keeps running; see 'shoal status'");
        return true;
    }
    set_state(now, id, ClaimState::Awarded, own_words("waits for the previous replica to stop"),
              out);
    if (!other->stopping) stop(now, before, StopReason::Replaced, out);
    return true;
}

void Executor::start_successor(Instant now, const ContainerId& over, Effects& out) {
    if (ledger_.find(over) != nullptr) return;  // It runs on, or starts again.
    const Promise* next = ledger_.successor(over);
    if (next == nullptr) return;
    const ContainerId id{next->slot, next->epoch};
    const Run* run = runs_.find(id);
    if (run == nullptr || !run->synced || run->stopping) return;
    launch(now, id, out);
}

}  // namespace shoal::placement
