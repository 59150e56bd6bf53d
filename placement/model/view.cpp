#include "placement/model/view.h"

#include "node/base/ascii.h"
#include "node/base/cause.h"
#include "node/base/level.h"
#include "node/base/mutant.h"
#include "node/job/pod.h"
#include "placement/model/image_group.h"

#include <algorithm>
#include <utility>

namespace shoal::placement {
namespace {

// Takes a job off the list that stands under `key`.
void take_out(std::map<std::string, std::set<std::string>>& lists, const std::string& key,
              const std::string& job) {
    const auto list = lists.find(key);
    if (list == lists.end()) return;
    list->second.erase(job);
    if (list->second.empty()) lists.erase(list);
}

std::vector<std::string> rivals_of(const View& view, const std::string& name) {
    const job::Spec* marked = view.marked(name);
    return marked == nullptr ? std::vector<std::string>{} : marked->marks->rivals;
}

void put_in_force(JobView& known, const job::Spec& wish, const Note& note) {
    InForce current = in_force(wish, note);
    if (current.spec != wish) known.wish = std::make_shared<const job::Spec>(wish);
    known.spec = std::make_shared<const job::Spec>(std::move(current.spec));
    known.release = std::move(current.release);
}

void put_member_in_force(View& view, JobView& known, const job::Spec& stored) {
    known.marked = std::make_shared<const job::Spec>(stored);
    const auto member = resolve_member(stored, view.outcome_for(stored));
    view.secrets.see_member(stored, member);
    if (member.wish) put_in_force(known, *member.wish, view.notes.joined(stored.name));
    known.release.retires = member.retires;
    if (!member.alternative) return;
    known.release.alternative = std::make_shared<const job::Spec>(*member.alternative);
}

void remove_from_indexes(View& view, const std::string& name, const job::Spec& spec) {
    for (const job::Spec* version : view.versions(name)) {
        view.names.count(name, *version, -1);
    }
    take_out(view.image_groups, view.jobs.at(name).image_group, name);
    take_out(view.plain_names, lower(job::plain_name_of(name, spec.container.labels)), name);
    for (const After& after : spec.after) {
        take_out(view.dependents, after.job, name);
    }
    for (const auto& rival : rivals_of(view, name)) {
        take_out(view.dependents, rival, name);
    }
    take_out(view.dependents, job::service_of_hook(spec), name);
    for (const Mount& mount : spec.container.mounts) {
        take_out(view.users, mount.source, name);
    }
    for (const auto& network : spec.naming.networks) {
        take_out(view.networks, network, name);
    }
}

void add_to_image_group(View& view, JobView& known, const job::Spec& spec) {
    known.image_group = image_group_key(spec);
    if (!known.image_group.empty()) view.image_groups[known.image_group].insert(spec.name);
}

void remember_preemption(View& view, const SlotId& slot, const Claim& claim) {
    if (claim.detail_code.cause == Cause::Preempted) {
        if (view.spec(slot.job) != nullptr && claim.epoch >= view.highest_epoch(slot))
            view.preempted[slot] = claim;
    } else if (const auto known = view.preempted.find(slot);
               known != view.preempted.end() && known->second.epoch < claim.epoch) {
        view.preempted.erase(known);
    }
}

}  // namespace

void View::see(const JobChanged& job) {
    changed_jobs.note(job.job);
    secrets.see_job(job.job, job.spec);
    JobView& known = jobs[job.job];
    if (known.spec) remove_from_indexes(*this, job.job, *known.spec);
    known = {job.gen, nullptr, job.sealed_at};
    routed.erase(job.job);
    prioritized.erase(job.job);
    if (!job.spec) {
        preempted.erase(
            preempted.lower_bound({job.job, 0}),
            preempted.upper_bound({job.job, std::numeric_limits<std::uint32_t>::max()}));
        return;
    }
    if (job.spec->marks) {
        put_member_in_force(*this, known, *job.spec);
    } else {
        put_in_force(known, *job.spec, notes.joined(job.job));
    }
    if (!known.spec) return;
    if (share_spec) share_spec(known.spec);
    add_to_image_group(*this, known, *known.spec);
    if (!known.spec->routes.empty()) routed.insert(job.job);
    if (known.spec->priority != 0) prioritized.insert(job.job);
    for (const job::Spec* version : versions(job.job)) {
        names.count(job.job, *version, 1);
    }
    plain_names[lower(job::plain_name_of(job.job, known.spec->container.labels))].insert(job.job);
    for (const After& after : known.spec->after) {
        dependents[after.job].insert(job.job);
    }
    for (const auto& rival : rivals_of(*this, job.job)) {
        dependents[rival].insert(job.job);
    }
    if (job::is_hook(*known.spec)) {
        dependents[job::service_of_hook(*known.spec)].insert(job.job);
    }
    for (const Mount& mount : known.spec->container.mounts) {
        if (mount.kind == MountKind::Volume) users[mount.source].insert(job.job);
    }
    for (const auto& network : known.spec->naming.networks) {
        networks[network].insert(job.job);
    }
}

std::vector<const job::Spec*> View::versions(const std::string& job) const {
    std::vector<const job::Spec*> out{spec(job), release(job).fallback.get(),
                                      release(job).alternative.get()};
    std::erase(out, nullptr);
    return out;
}

std::vector<std::string> View::jobs_of(std::string_view project) const {
    const auto prefix = std::string{project} + "/";
    std::vector<std::string> out;
    for (auto at = jobs.lower_bound(prefix); at != jobs.end() && at->first.starts_with(prefix);
         ++at) {
        if (at->second.spec || at->second.marked) out.push_back(at->first);
    }
    return out;
}

const ProjectRelease* View::project_release(const std::string& name) const {
    const auto found = releases.find(name);
    return found == releases.end() || !found->second ? nullptr : &*found->second;
}

const ReleaseOutcome& View::outcome_for(const job::Spec& member) const {
    if (SHOAL_MUTANT(OutcomeByNumber)) {
        for (const auto& [name, known] : releases) {
            if (known && known->info.number == member.marks->release.number)
                return notes.joined(name).outcome;
        }
    }
    return notes.joined(release_name(member)).outcome;
}

bool View::apply_note(const std::string& job) {
    if (spec(job) == nullptr) return false;
    const JobView& known = jobs.at(job);
    see(JobChanged{job, known.gen, *stored(job), known.sealed_at});
    return true;
}

bool View::forget(const std::string& job) {
    if (spec(job) != nullptr || !claims.of_job(job).empty()) return false;
    changed_jobs.note(job);
    jobs.erase(job);
    begun.erase(job);
    expired.erase(job);
    highest.erase(highest.lower_bound({job, 0}),
                  highest.upper_bound({job, std::numeric_limits<std::uint32_t>::max()}));
    return true;
}

void View::forget(const NodeId& peer) {
    const auto known = peers.find(peer);
    if (known == peers.end() || known->second.standing != Standing::Left) return;
    if (!facts.contains(peer)) peers.erase(known);
}

void View::see(const ClaimSeen& seen) {
    // No job has such a slot, or not for this node.
    if (seen.slot.index >= job::kReplicasMax && seen.slot.index != slot_of(seen.node)) return;
    changed_jobs.note(seen.slot.job);
    const auto of_slot = claims.at(seen.slot);
    const auto old = of_slot.find({seen.node, seen.epoch});
    if (old != of_slot.end()) names.count(seen.slot.job, old->second, -1);
    // A claim of a job nobody knows costs its writer nothing: only so many are remembered.
    const bool remembers = highest.size() < kSlotsRememberedMax || jobs.contains(seen.slot.job);
    if (seen.claim) {
        names.count(seen.slot.job, **seen.claim, 1);
        remember_preemption(*this, seen.slot, **seen.claim);
        claims.set(seen.slot, {seen.node, seen.epoch}, *seen.claim);
        if (!remembers) return;
        auto& newest = begun[seen.slot.job];
        newest = std::max(newest, (*seen.claim)->template_gen);
    } else if (old != of_slot.end()) {
        claims.erase(seen.slot, {seen.node, seen.epoch});
        if (!remembers) return;
        auto& top = highest[seen.slot];
        if (seen.epoch < kEpochMax) top = std::max(top, seen.epoch);
    }
}

Epoch View::highest_epoch(const SlotId& slot) const {
    const auto gone = highest.find(slot);
    Epoch out = gone == highest.end() ? 0 : gone->second;
    for (const auto& [owner, claim] : claims.at(slot)) {
        if (owner.second < kEpochMax) out = std::max(out, owner.second);
    }
    return out;
}

void View::see(const VolumeSeen& seen) {
    if (seen.record) {
        volumes[seen.volume][seen.node] = *seen.record;
        return;
    }
    const auto found = volumes.find(seen.volume);
    if (found == volumes.end()) return;
    found->second.erase(seen.node);
    if (found->second.empty()) volumes.erase(found);
}

void View::see(const FactsSeen& seen) {
    if (older.erase(seen.node) != 0) ++roster_version;
    if (!seen.facts) {
        facts.erase(seen.node);
        return;
    }
    facts[seen.node] = *seen.facts;
    if (seen.node == self || seen.facts->level >= kLevel) return;
    older[seen.node] = seen.facts->level;
    ++roster_version;
}

void View::see(Instant now, const PeerChanged& changed) {
    const auto [at, is_new] = peers.try_emplace(changed.peer);
    PeerView& peer = at->second;
    if (is_new || present(peer.standing) != present(changed.standing)) ++roster_version;
    // The same standing may be told again, because of a new address for example: it is as old
    // as it was.
    const bool same =
        !is_new && peer.standing == changed.standing && peer.announced == changed.announced;
    if (!is_new && peer.standing != Standing::Left) --staying;
    if (changed.standing != Standing::Left) ++staying;
    if (!is_new && present(peer.standing)) --present_peers;
    if (present(changed.standing)) ++present_peers;
    if (present(changed.standing) && !same) {
        peer.suspected_at =
            changed.standing == Standing::Suspect ? std::optional{now} : std::nullopt;
    }
    const bool stays_silent = !is_new && is_silent(peer.standing) && is_silent(changed.standing) &&
                              peer.standing != changed.standing;
    peer = {.standing = changed.standing,
            .since = same ? peer.since : now,
            .announced = changed.announced,
            .left_out = changed.left_out,
            .revoked = changed.revoked,
            .suspected_at = peer.suspected_at,
            .steady_since = same || stays_silent ? peer.steady_since : now};
}

bool View::is_cut_off() const {
    if (reaches_half()) return false;
    const auto unreachable = std::ranges::count_if(
        peers, [](const auto& peer) { return peer.second.standing == Standing::Unreachable; });
    return std::cmp_greater(unreachable, 1 + present_peers);
}

std::vector<Held> View::claims_of(const SlotId& slot) const {
    std::vector<Held> out;
    for (const auto& [owner, claim] : claims.at(slot)) {
        out.push_back({owner.first, claim});
    }
    return out;
}

std::optional<NodeId> View::holder(const VolumeId& id) const {
    const auto found = volumes.find(id);
    if (found == volumes.end()) return std::nullopt;
    const auto best = std::min_element(
        found->second.begin(), found->second.end(), [this](const auto& a, const auto& b) {
            // A node that left and joined again has a new id, and still has the directory.
            const bool a_left = has_left(a.first);
            if (a_left != has_left(b.first)) return !a_left;
            return holds_before(a.first, a.second, b.first, b.second);
        });
    return best->first;
}

void View::prefer_holder(const job::Spec& spec, std::uint32_t index,
                         std::vector<Held>& of_slot) const {
    for (const VolumeId& id : volumes_of(spec.container.mounts, index)) {
        const auto node = holder(id);
        const auto has_it = [&](const Held& held) {
            return node == held.node && held.claim.state == ClaimState::Healthy;
        };
        if (!node || std::none_of(of_slot.begin(), of_slot.end(), has_it)) continue;
        std::erase_if(of_slot, [&](const Held& held) { return held.node != *node; });
        return;
    }
}

bool View::is_obsolete(const Claim& claim) const {
    const job::Spec* known = claim.run == 0 ? nullptr : spec(claim.slot.job);
    if (known != nullptr && job::has_trigger(*known)) {
        return claim.run < known->run.last_ended_ms;
    }
    return is_outdated(claim) && !is_fallback(claim);
}

bool View::is_alone() const {
    return std::none_of(peers.begin(), peers.end(),
                        [](const auto& peer) { return present(peer.second.standing); });
}

bool View::has_member_below(std::uint32_t level) const {
    return std::ranges::any_of(
        older, [&](const auto& node) { return node.second < level && !has_left(node.first); });
}

std::uint32_t View::own_level() const {
    const auto own = facts.find(self);
    return own == facts.end() ? kLevel : own->second.level;
}

std::string View::order_key(const std::string& job) const {
    const job::Spec* known = spec(job);
    if (known == nullptr) return job;
    const std::string* first = nullptr;
    for (const Mount& mount : known->container.mounts) {
        if (mount.kind != MountKind::Volume || !mount.shared) continue;
        if (first == nullptr || mount.source < *first) first = &mount.source;
    }
    if (first == nullptr && jobs.at(job).image_group.empty()) return job;
    // The job shop/db and the volume shop_data have the same first word.
    const std::string& name = first == nullptr ? job : *first;
    return "volume/" + name.substr(0, name.find_first_of("/_"));
}

bool View::is_helped_by(const HostDevices& now) const {
    return devices && std::any_of(jobs.begin(), jobs.end(), [&](const auto& job) {
               if (!job.second.spec) return false;
               const auto wishes = job::devices_of(job.second.spec->container);
               return !lacking(*devices, wishes).empty() && lacking(now, wishes).empty();
           });
}

bool View::has_subject(const std::string& note) const {
    if (const auto node = node_of_note(note)) {
        return *node == self || (peers.contains(*node) && !has_left(*node));
    }
    if (const auto name = address_of_note(note)) {
        const auto address = addresses.find(*name);
        return address != addresses.end() && address->second.spec;
    }
    const auto webhook = webhook_of_note(note);
    return webhook ? webhooks.contains(*webhook) : spec(note) != nullptr;
}

std::string View::name_of(const NodeId& node) const {
    const auto found = facts.find(node);
    return found == facts.end() || found->second.name.empty() ? to_short(node) : found->second.name;
}

}  // namespace shoal::placement
