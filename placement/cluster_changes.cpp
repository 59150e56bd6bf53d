#include "placement/cluster_changes.h"

#include "placement/copies/copy_machine.h"
#include "placement/model/state_backup.h"
#include "placement/placement.h"
#include "placement/rules/copy_groups.h"
#include "placement/rules/hooks/dependencies.h"
#include "placement/rules/hooks/hook_data.h"

#include <set>
#include <vector>

namespace shoal::placement {
namespace {

// Returns the hooks that have to run again, of the jobs whose names begin with `prefix`.
std::vector<std::string> reopen_hooks(View& view, const std::string& prefix) {
    std::vector<std::string> out;
    for (auto at = view.jobs.lower_bound(prefix);
         at != view.jobs.end() && at->first.starts_with(prefix); ++at) {
        if (forget_lost_results(view, at->first)) out.push_back(at->first);
    }
    return out;
}

}  // namespace

void forget_deleted_release(View& view, const std::string& name) {
    if (view.project_release(name) == nullptr && !view.notes.contains(name))
        view.releases.erase(name);
}

void Placement::on(Instant now, const JobChanged& changed, Effects& out) {
    // The job may have been the one that forbade others to recreate a volume.
    if (const job::Spec* before = view_.spec(changed.job)) {
        for (const job::Spec* spec :
             jobs_mounting(view_, volumes_of(before->container.mounts, 0))) {
            if (spec->on_volume_loss == OnVolumeLoss::Recreate) coordinator_.wake(spec->name);
        }
    }
    view_.see(changed);
    if (changed.spec && changed.spec->hooks.revision != 0) {
        for (const auto& hook : reopen_hooks(view_, changed.job)) {
            coordinator_.wake(hook);
        }
    }
    executor_.job_changed(now, changed.job, out);
    copies_->job_changed(now, changed.job);
    coordinator_.wake(changed.job);
    changes_.jobs.insert(changed.job);
}

void Placement::on(Instant now, const ClaimsSeen& seen, Effects& out) {
    std::set<SlotId> slots;
    for (const ClaimSeen& one : seen.claims) {
        coordinator_.claim_changed(now, one);
        view_.see(one);
        if (one.claim && !(*one.claim)->data.empty()) forget_lost_results(view_, one.slot.job);
        slots.insert(one.slot);
    }
    for (const ClaimSeen& one : seen.claims) {
        if (one.node == view_.self) executor_.own_claim_seen(one, out);
    }
    for (const SlotId& slot : slots) {
        executor_.claims_changed(now, slot, out);
        coordinator_.wake(slot.job);
        changes_.jobs.insert(slot.job);
    }
}

void Placement::on(Instant now, const VolumeSeen& seen, Effects& out) {
    view_.see(seen);
    if (seen.node == view_.self) executor_.own_volume_seen(seen, out);
    if (seen.node == view_.self) changes_.volumes.insert(seen.volume);
    executor_.volume_moved(now, seen.volume, out);
    copies_->volume_changed(now, seen.volume);
    if (seen.record && !seen.record->ancestors.empty()) {
        for (const auto& hook : reopen_hooks(view_, {})) {
            coordinator_.wake(hook);
        }
        for (const job::Spec* spec : with_dependents(view_, jobs_mounting(view_, {seen.volume}))) {
            if (job::has_trigger(*spec)) changes_.jobs.insert(spec->name);
        }
    }
    const auto users = view_.users.find(seen.volume.name);
    if (users == view_.users.end()) return;
    for (const auto& name : users->second) {
        coordinator_.wake(name);
        if (!view_.webhooks.empty()) changes_.jobs.insert(name);
    }
}

void Placement::on(Instant now, const CopyFactSeen& seen, Effects& out) {
    if (seen.key == kStateBackupKey) changes_.jobs.insert(node_note(seen.node));
    for (const job::Spec* spec : jobs_mounting(view_, copies_->see(now, seen, out))) {
        coordinator_.wake(spec->name);
        changes_.jobs.insert(spec->name);
    }
    executor_.line().review_holds(now);
}

void Placement::on(Instant now, const PermitSeen& seen, Effects& /*out*/) {
    view_.permits.see(seen);
    // The node may have declined the job before, for want of this permit.
    coordinator_.facts_changed(now, seen.node);
}

void Placement::on(Instant now, const SecretChanged& changed, Effects& out) {
    if (!view_.secrets.see(changed)) return;
    for (const auto& name : view_.secrets.users(changed.name)) {
        executor_.job_changed(now, name, out);
        coordinator_.secret_changed(name);
        changes_.jobs.insert(name);
    }
}

void Placement::on(Instant now, const NoteSeen& seen, Effects& out) {
    changes_.jobs.insert(seen.job);
    if (!seen.job.starts_with(kReleasePrefix)) {
        if (!view_.see(seen)) return;
        executor_.job_changed(now, seen.job, out);
        return coordinator_.wake(seen.job);
    }
    const bool has_changed = view_.notes.see(seen);
    forget_deleted_release(view_, seen.job);
    if (!has_changed) return;
    for (const auto& name : view_.jobs_of(project_of_release(seen.job))) {
        const JobView& known = view_.jobs.at(name);
        if (!known.marked || release_name(*known.marked) != seen.job) continue;
        on(now, JobChanged{name, known.gen, *known.marked, known.sealed_at}, out);
    }
}

void Placement::on(Instant now, const FactsSeen& seen, Effects& /*out*/) {
    const auto known = view_.facts.find(seen.node);
    const bool same = known == view_.facts.end() ? !seen.facts : seen.facts == known->second;
    if (same) return;
    view_.see(seen);
    coordinator_.facts_changed(now, seen.node);
    executor_.line().review_holds(now);
    if (seen.node == view_.self) copies_->own_facts_changed(now);
    changes_.nodes = true;
}

void Placement::on(Instant now, const PeerChanged& changed, Effects& out) {
    if (changed.peer == view_.self) return;
    const bool was_here = view_.is_present(changed.peer);
    const auto known = view_.peers.find(changed.peer);
    const bool was_left_out = known != view_.peers.end() && known->second.left_out;
    coordinator_.peer_changed(now, changed);
    view_.see(now, changed);
    // A node that is admitted again gets the usual time to answer before its volumes are replaced.
    if (was_left_out && !changed.left_out) view_.peers.at(changed.peer).since = now;
    executor_.line().review_holds(now);
    if (was_here && present(changed.standing)) return;  // Alive or suspect: no slot moves.
    executor_.line().asker_lost(changed.peer);
    view_.unsynced.erase(changed.peer);
    if (present(changed.standing)) view_.unsynced.add(changed.peer, now);
    executor_.roster_changed(now, out);
    restart_alone(now, out);
    coordinator_.wake_all();
    changes_.nodes = true;
}

}  // namespace shoal::placement
