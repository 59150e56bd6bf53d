// What this node knows of jobs, claims and nodes: fed by the store and membership through the
// agent, read by the executor and the coordinator. It decides nothing.
#pragma once

#include "node/base/id.h"
#include "node/base/standing.h"
#include "node/base/time.h"
#include "node/job/plain_name.h"
#include "placement/alerts/certificate.h"
#include "placement/changed_jobs.h"
#include "placement/releases/in_force.h"
#include "placement/secrets/secret_index.h"
#include "placement/types.h"
#include "placement/unsynced.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::placement {

class CopyIndex;

struct JobView {
    std::uint64_t gen = 0;
    std::optional<job::Spec> spec{};          // in force; nothing: the job was deleted
    std::uint32_t sealed_at = 0;              // see JobChanged
    mutable std::uint32_t level = 0;          // a cache of older_nodes.cpp; 0: not computed yet
    std::shared_ptr<const job::Spec> wish{};  // as it was written, if that differs from `spec`
    ReleaseView release{};
};

struct PeerView {
    Standing standing = Standing::Alive;
    Instant since{};  // when it got this standing
    bool announced = false;
    bool left_out = false;  // see PeerChanged
};

inline constexpr std::size_t kSlotsRememberedMax = 200'000;

// Takes a job off the list that stands under `key`.
inline void take_out(std::map<std::string, std::set<std::string>>& lists, const std::string& key,
                     const std::string& job) {
    const auto list = lists.find(key);
    if (list == lists.end()) return;
    list->second.erase(job);
    if (list->second.empty()) lists.erase(list);
}

struct View {
    NodeId self{};
    std::map<std::string, JobView> jobs{};
    std::map<SlotId, std::map<std::pair<NodeId, Epoch>, Claim>> claims{};
    std::map<SlotId, Epoch> highest{};  // of all claims of a slot ever seen
    std::map<VolumeId, std::map<NodeId, VolumeRecord>> volumes{};
    // The newest template of each job that was ever placed.
    std::map<std::string, std::uint64_t> begun{};
    std::map<std::string, std::set<std::string>> dependents{};   // -> the jobs that come after it
    std::map<std::string, std::set<std::string>> users{};        // volume -> the jobs that mount it
    std::map<std::string, std::set<std::string>> networks{};     // -> the jobs that name them
    std::map<std::string, std::set<std::string>> plain_names{};  // -> the jobs called so
    std::map<NodeId, PeerView> peers{};                          // not ourselves
    std::size_t staying = 0;                                     // how many of them have not left
    std::map<NodeId, NodeFacts> facts{};
    std::map<NodeId, std::uint32_t> older{};  // the levels of other nodes that are below kLevel
    Unsynced unsynced{};
    std::map<std::string, WallTime> expired{};  // job -> the `expires` that has run out here
    Permits permits{};
    std::optional<HostDevices> devices{};  // of this node, once its host has told
    std::uint64_t roster_version = 0;      // changes with the presence or the level of any node
    ChangedJobs changed_jobs{};            // in `jobs` or in `claims`
    Notes notes{};
    std::map<std::string, Webhook> webhooks{};
    std::set<NodeId> drained{};  // by an operator
    bool excluded = false;       // see SelfExcluded
    SecretIndex secrets{};
    const CopyIndex* copies = nullptr;  // see copy_index() in copies/copy_index.h
    // No replica of this node may use these volumes, because they are being moved or replaced.
    std::set<VolumeId> locked_volumes{};
    std::set<std::string> routed{};                           // the jobs that have routes
    std::map<std::string, CertificateStatus> certificates{};  // by host

    void see(const JobChanged& job) {
        changed_jobs.note(job.job);
        secrets.see_job(job.job, job.spec);
        JobView& known = jobs[job.job];
        if (known.spec) {
            take_out(plain_names, job::plain_name_of(job.job, known.spec->container.labels),
                     job.job);
            for (const After& after : known.spec->after) {
                take_out(dependents, after.job, job.job);
            }
            take_out(dependents, job::service_of_hook(*known.spec), job.job);
            for (const Mount& mount : known.spec->container.mounts) {
                take_out(users, mount.source, job.job);
            }
            for (const auto& network : known.spec->naming.networks) {
                take_out(networks, network, job.job);
            }
        }
        known = {job.gen, std::nullopt, job.sealed_at};
        routed.erase(job.job);
        if (!job.spec) return;
        if (!job.spec->routes.empty()) routed.insert(job.job);
        InForce current = in_force(*job.spec, notes.joined(job.job));
        if (current.spec != *job.spec) known.wish = std::make_shared<const job::Spec>(*job.spec);
        known.spec = std::move(current.spec);
        known.release = std::move(current.release);
        plain_names[job::plain_name_of(job.job, known.spec->container.labels)].insert(job.job);
        for (const After& after : known.spec->after) {
            dependents[after.job].insert(job.job);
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

    // Returns true if the note of a job that exists has changed.
    bool see(const NoteSeen& seen) { return notes.see(seen) && apply_note(seen.job); }

    // Returns false if there is no such job.
    bool apply_note(const std::string& job) {
        if (spec(job) == nullptr) return false;
        const JobView& known = jobs.at(job);
        see(JobChanged{job, known.gen, *wish(job), known.sealed_at});
        return true;
    }

    // False, and nothing is forgotten, while the job exists or some node claims to run a replica of
    // it.
    bool forget(const std::string& job) {
        const auto claimed = claims.lower_bound({job, 0});
        if (spec(job) != nullptr || (claimed != claims.end() && claimed->first.job == job)) {
            return false;
        }
        changed_jobs.note(job);
        jobs.erase(job);
        begun.erase(job);
        expired.erase(job);
        highest.erase(highest.lower_bound({job, 0}),
                      highest.upper_bound({job, std::numeric_limits<std::uint32_t>::max()}));
        return true;
    }

    // Forgets a member that has left, once its log is gone, too.
    void forget(const NodeId& peer) {
        const auto known = peers.find(peer);
        if (known == peers.end() || known->second.standing != Standing::Left) return;
        if (!facts.contains(peer)) peers.erase(known);
    }

    void see(const ClaimSeen& seen) {
        // No job has such a slot, or not for this node.
        if (seen.slot.index >= job::kReplicasMax && seen.slot.index != slot_of(seen.node)) return;
        changed_jobs.note(seen.slot.job);
        auto& of_slot = claims[seen.slot];
        if (seen.claim) {
            of_slot.insert_or_assign({seen.node, seen.epoch}, *seen.claim);
            // A claim of a job nobody knows costs its writer nothing: only so many are remembered.
            if (highest.size() >= kSlotsRememberedMax && !jobs.contains(seen.slot.job)) return;
            auto& top = highest[seen.slot];
            if (seen.epoch > top && seen.epoch < kEpochMax) top = seen.epoch;
            auto& newest = begun[seen.slot.job];
            newest = std::max(newest, seen.claim->template_gen);
        } else {
            of_slot.erase({seen.node, seen.epoch});
            if (of_slot.empty()) claims.erase(seen.slot);
        }
    }

    void see(const VolumeSeen& seen) {
        if (seen.record) {
            volumes[seen.volume][seen.node] = *seen.record;
            return;
        }
        const auto found = volumes.find(seen.volume);
        if (found == volumes.end()) return;
        found->second.erase(seen.node);
        if (found->second.empty()) volumes.erase(found);
    }

    void see(const FactsSeen& seen) {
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

    [[nodiscard]] std::uint32_t own_level() const {
        const auto own = facts.find(self);
        return own == facts.end() ? kLevel : own->second.level;
    }

    // True if the node is known to be below that level, and older than this node.
    [[nodiscard]] bool is_below(const NodeId& node, std::uint32_t level) const {
        const auto found = older.find(node);
        return found != older.end() && found->second < std::min(level, own_level());
    }

    void see(Instant now, const PeerChanged& changed) {
        const auto [at, is_new] = peers.try_emplace(changed.peer);
        PeerView& peer = at->second;
        if (is_new || present(peer.standing) != present(changed.standing)) ++roster_version;
        // The same standing may be told again, because of a new address for example: it is as old
        // as it was.
        const bool same =
            !is_new && peer.standing == changed.standing && peer.announced == changed.announced;
        if (!is_new && peer.standing != Standing::Left) --staying;
        if (changed.standing != Standing::Left) ++staying;
        peer = {changed.standing, same ? peer.since : now, changed.announced, changed.left_out};
    }

    // All members that have not left, this node included.
    [[nodiscard]] std::size_t members() const { return 1 + staying; }

    using OfSlot = std::map<std::pair<NodeId, Epoch>, Claim>;

    // Without a copy, for callers that look at all slots.
    [[nodiscard]] const OfSlot& claims_at(const SlotId& slot) const {
        static const OfSlot kNone{};
        const auto found = claims.find(slot);
        return found == claims.end() ? kNone : found->second;
    }

    // The slots of one job with their claims, for a range-based loop.
    struct OfJob {
        using Iterator = std::map<SlotId, OfSlot>::const_iterator;
        Iterator from{};
        Iterator to{};

        [[nodiscard]] Iterator begin() const { return from; }

        [[nodiscard]] Iterator end() const { return to; }
    };

    [[nodiscard]] OfJob claims_of_job(const std::string& job) const {
        return {claims.lower_bound({job, 0}),
                claims.upper_bound({job, std::numeric_limits<std::uint32_t>::max()})};
    }

    [[nodiscard]] std::vector<Held> claims_of(const SlotId& slot) const {
        std::vector<Held> out;
        const auto found = claims.find(slot);
        if (found == claims.end()) return out;
        for (const auto& [owner, claim] : found->second) {
            out.push_back({owner.first, claim});
        }
        return out;
    }

    // True if the node has left for good, with its volumes.
    [[nodiscard]] bool has_left(const NodeId& node) const {
        const auto found = peers.find(node);
        return found != peers.end() && found->second.standing == Standing::Left;
    }

    // The one node that everybody takes for the holder of a volume.
    [[nodiscard]] std::optional<NodeId> holder(const VolumeId& id) const {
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

    [[nodiscard]] Epoch highest_epoch(const SlotId& slot) const {
        const auto found = highest.find(slot);
        return found == highest.end() ? 0 : found->second;
    }

    // Of two replicas of a slot with a volume, the one on the node that holds the volume counts.
    void prefer_holder(const job::Spec& spec, std::uint32_t index,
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

    // True if the claim runs another template or run than the job wants now. A claim of a newer
    // version or run of the job, which has not reached this node yet, is not outdated.
    [[nodiscard]] static bool is_outdated(const JobView& job, const Claim& claim) {
        if (!job.spec || claim.template_gen > job.gen || is_of(claim, *job.spec)) return false;
        return claim.run <= job.spec->run.time_ms || !job::has_trigger(*job.spec);
    }

    [[nodiscard]] bool is_outdated(const Claim& claim) const {
        const auto found = jobs.find(claim.slot.job);
        return found != jobs.end() && is_outdated(found->second, claim);
    }

    // True if the claim runs the last good template, and the release after it is not proven.
    [[nodiscard]] bool is_fallback(const Claim& claim) const {
        const auto& fallback = release(claim.slot.job).fallback;
        return fallback && is_of(claim, *fallback);
    }

    // True if no slot will get the claim's template again, or if a later run has ended.
    [[nodiscard]] bool is_obsolete(const Claim& claim) const {
        const job::Spec* known = claim.run == 0 ? nullptr : spec(claim.slot.job);
        if (known != nullptr && job::has_trigger(*known)) {
            return claim.run < known->run.last_ended_ms;
        }
        return is_outdated(claim) && !is_fallback(claim);
    }

    // True if a replica of the job's present template was ever placed.
    [[nodiscard]] bool has_begun(const job::Spec& spec) const {
        const auto found = begun.find(spec.name);
        return found != begun.end() && found->second >= spec.template_gen;
    }

    [[nodiscard]] bool is_present(const NodeId& node) const {
        if (node == self) return true;
        const auto found = peers.find(node);
        return found != peers.end() && present(found->second.standing);
    }

    // Nobody else is present.
    [[nodiscard]] bool is_alone() const {
        return std::none_of(peers.begin(), peers.end(),
                            [](const auto& peer) { return present(peer.second.standing); });
    }

    // The key whose rendezvous order says who coordinates a job: its name, or that of a volume it
    // shares. Jobs that share a volume so have one coordinator, which places them on one node.
    [[nodiscard]] std::string order_key(const std::string& job) const {
        const job::Spec* known = spec(job);
        if (known == nullptr) return job;
        const std::string* first = nullptr;
        for (const Mount& mount : known->container.mounts) {
            if (mount.kind != MountKind::Volume || !mount.shared) continue;
            if (first == nullptr || mount.source < *first) first = &mount.source;
        }
        return first == nullptr ? job : "volume/" + *first;
    }

    // True if the job that was `placed` has been deleted. If its template is newer than the
    // deletion, the job was made anew, and the new version has just not reached this node yet.
    [[nodiscard]] bool is_deleted(const job::Spec& placed) const {
        const auto found = jobs.find(placed.name);
        return found != jobs.end() && !found->second.spec &&
               found->second.gen >= placed.template_gen;
    }

    // True if the job's time to live has run out by this node's countdown (placement/expiry).
    [[nodiscard]] bool is_expired(const job::Spec& spec) const {
        const auto found = expired.find(spec.name);
        return spec.ttl_ms != 0 && found != expired.end() && found->second == spec.expires;
    }

    [[nodiscard]] const job::Spec* spec(const std::string& job) const {
        const auto found = jobs.find(job);
        return found == jobs.end() || !found->second.spec ? nullptr : &*found->second.spec;
    }

    // The job as it was written. spec() returns the job that is in force.
    [[nodiscard]] const job::Spec* wish(const std::string& job) const {
        const auto found = jobs.find(job);
        return found != jobs.end() && found->second.wish ? found->second.wish.get() : spec(job);
    }

    [[nodiscard]] const ReleaseView& release(const std::string& job) const {
        static const ReleaseView kNoRelease{};
        const auto found = jobs.find(job);
        return found == jobs.end() ? kNoRelease : found->second.release;
    }

    // With these devices, this node has all that some job had lacked here.
    [[nodiscard]] bool is_helped_by(const HostDevices& now) const {
        return devices && std::any_of(jobs.begin(), jobs.end(), [&](const auto& job) {
                   if (!job.second.spec) return false;
                   const auto& wishes = job.second.spec->container.process.devices;
                   return !lacking(*devices, wishes).empty() && lacking(now, wishes).empty();
               });
    }

    // Whether the job, the member or the webhook that a note is about exists.
    [[nodiscard]] bool has_subject(const std::string& note) const {
        if (const auto node = node_of_note(note)) {
            return *node == self || (peers.contains(*node) && !has_left(*node));
        }
        const auto webhook = webhook_of_note(note);
        return webhook ? webhooks.contains(*webhook) : spec(note) != nullptr;
    }

    [[nodiscard]] std::string name_of(const NodeId& node) const {
        const auto found = facts.find(node);
        return found == facts.end() || found->second.name.empty() ? to_short(node)
                                                                  : found->second.name;
    }
};

}  // namespace shoal::placement
