// What this node knows of jobs, claims and nodes: fed by the store and membership through the
// agent, read by the executor and the coordinator. It decides nothing.
#pragma once

#include "node/base/id.h"
#include "node/base/standing.h"
#include "node/base/time.h"
#include "node/job/plain_name.h"
#include "placement/model/certificate.h"
#include "placement/model/changed_jobs.h"
#include "placement/model/claim_table.h"
#include "placement/model/in_force.h"
#include "placement/model/name_index.h"
#include "placement/model/secret_index.h"
#include "placement/model/types.h"
#include "placement/model/unsynced.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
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
    std::shared_ptr<const job::Spec> spec{};  // in force; null: it was deleted or is retired
    std::uint32_t sealed_at = 0;              // see JobChanged
    std::shared_ptr<const job::Spec> wish{};  // as it was written, if that differs from `spec`
    ReleaseView release{};
    std::shared_ptr<const job::Spec> marked{};  // as it is stored, if it has release marks
    std::string image_group{};                  // see image_group.h
};

struct PeerView {
    Standing standing = Standing::Alive;
    Instant since{};  // when it got this standing
    bool announced = false;
    bool left_out = false;  // see PeerChanged
    bool revoked = false;
    std::optional<Instant> suspected_at{};  // if it has been a suspect since it was last alive
    // Like `since`, but Dead and Unreachable count as one standing: a member behind NAT can
    // alternate between them for ever, and a wait that restarts each time would never end.
    Instant steady_since{};
};

[[nodiscard]] constexpr bool is_silent(Standing standing) {
    return standing == Standing::Unreachable || standing == Standing::Dead;
}

// May replace a job with an equal one, so that simulated nodes hold one copy.
using SpecSharer = std::function<void(std::shared_ptr<const job::Spec>&)>;

inline constexpr std::size_t kSlotsRememberedMax = 200'000;

struct View {
    NodeId self{};
    std::map<std::string, JobView> jobs{};
    ClaimTable claims{};
    std::map<SlotId, Epoch> highest{};  // of the claims that have gone; see highest_epoch()
    std::map<VolumeId, std::map<NodeId, VolumeRecord>> volumes{};
    // The newest template of each job that was ever placed.
    std::map<std::string, std::uint64_t> begun{};
    std::map<std::string, std::set<std::string>> dependents{};   // -> the jobs that come after it
    std::map<std::string, std::set<std::string>> users{};        // volume -> the jobs that mount it
    std::map<std::string, std::set<std::string>> networks{};     // -> the jobs that name them
    std::map<std::string, std::set<std::string>> plain_names{};  // in lower case -> the jobs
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
    std::optional<NearLimits> near_limits{};                  // empty until they are measured
    std::size_t present_peers = 0;
    // Since this node started, it has not ruled out that a standby took these volumes over.
    std::set<VolumeId> unconfirmed_volumes{};
    NameIndex names{};  // of the claims, and of the versions() of all jobs
    // The releases of projects by name. A deleted one is empty, and stays as long as its note.
    std::map<std::string, std::optional<ProjectRelease>> releases{};
    // The start of a node whose state is old, until it has synchronized with a member. Runs that
    // were due earlier wait, because others have probably run them or deleted their jobs.
    WallTime holds_runs_before{};
    FloatingAddresses addresses{};
    std::map<std::string, std::set<std::string>> image_groups{};  // -> their members
    std::set<std::string> prioritized{};  // the jobs whose priority is not 0
    // The last claim of each preempted replica that this node has seen, until its slot has another.
    std::map<SlotId, Claim> preempted{};
    bool backs_up_by_default = false;
    SpecSharer share_spec{};

    void see(const JobChanged& job);

    // Returns true if the note of a job that exists has changed.
    bool see(const NoteSeen& seen) { return notes.see(seen) && apply_note(seen.job); }

    // Returns false if there is no such job.
    bool apply_note(const std::string& job);

    // False, and nothing is forgotten, while the job exists or some node claims to run a replica of
    // it.
    bool forget(const std::string& job);

    // Forgets a member that has left, once its log is gone, too.
    void forget(const NodeId& peer);

    void see(const ClaimSeen& seen);

    void see(const VolumeSeen& seen);

    void see(const FactsSeen& seen);

    [[nodiscard]] std::uint32_t own_level() const;

    // True if the node is known to be below that level, and older than this node.
    [[nodiscard]] bool is_below(const NodeId& node, std::uint32_t level) const {
        const auto found = older.find(node);
        return found != older.end() && found->second < std::min(level, own_level());
    }

    // True if a node that has not left is known to be below that level.
    [[nodiscard]] bool has_member_below(std::uint32_t level) const;

    void see(Instant now, const PeerChanged& changed);

    // All members that have not left, this node included.
    [[nodiscard]] std::size_t members() const { return 1 + staying; }

    [[nodiscard]] bool reaches_half() const { return 2 * (1 + present_peers) >= members(); }

    // Whether more members may be at work elsewhere than this node reaches. Those whose failure is
    // confirmed do not count, so the last survivor of failures in turn is not cut off.
    [[nodiscard]] bool is_cut_off() const;

    [[nodiscard]] bool reaches_majority() const { return 2 * (1 + present_peers) > members(); }

    // Without a copy, for callers that look at all slots.
    [[nodiscard]] SlotClaims claims_at(const SlotId& slot) const { return claims.at(slot); }

    // The slots of one job with their claims, for a range-based loop.
    [[nodiscard]] ClaimTable::Range claims_of_job(const std::string& job) const {
        return claims.of_job(job);
    }

    [[nodiscard]] std::vector<Held> claims_of(const SlotId& slot) const;

    // True if the node has left for good, with its volumes.
    [[nodiscard]] bool has_left(const NodeId& node) const {
        const auto found = peers.find(node);
        return found != peers.end() && found->second.standing == Standing::Left;
    }

    // The one node that everybody takes for the holder of a volume.
    [[nodiscard]] std::optional<NodeId> holder(const VolumeId& id) const;

    // Of all claims of the slot that this node has ever seen.
    [[nodiscard]] Epoch highest_epoch(const SlotId& slot) const;

    // Of two replicas of a slot with a volume, the one on the node that holds the volume counts.
    void prefer_holder(const job::Spec& spec, std::uint32_t index,
                       std::vector<Held>& of_slot) const;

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
    [[nodiscard]] bool is_obsolete(const Claim& claim) const;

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
    [[nodiscard]] bool is_alone() const;

    // The key whose rendezvous order says who coordinates a job: its name, or that of a volume it
    // shares. Jobs that share a volume so have one coordinator, which places them on one node.
    // So do the services of a project, to be placed apart.
    [[nodiscard]] std::string order_key(const std::string& job) const;

    // True if the job that was `placed` has been deleted. If its template is newer than the
    // deletion, the job was made anew, and the new version has just not reached this node yet.
    [[nodiscard]] bool is_deleted(const job::Spec& placed) const {
        const auto found = jobs.find(placed.name);
        return found != jobs.end() && !found->second.spec &&
               found->second.gen >= placed.template_gen;
    }

    // True if the job's time to live has run out by this node's countdown (controllers/expiry.h).
    [[nodiscard]] bool is_expired(const job::Spec& spec) const {
        const auto found = expired.find(spec.name);
        return spec.ttl_ms != 0 && found != expired.end() && found->second == spec.expires;
    }

    [[nodiscard]] const job::Spec* spec(const std::string& job) const {
        const auto found = jobs.find(job);
        return found == jobs.end() ? nullptr : found->second.spec.get();
    }

    // The job as it was written. spec() returns the job that is in force.
    [[nodiscard]] const job::Spec* wish(const std::string& job) const {
        const auto found = jobs.find(job);
        return found != jobs.end() && found->second.wish ? found->second.wish.get() : spec(job);
    }

    // The stored job if the release of a project has written it, even if it is retired; or null.
    [[nodiscard]] const job::Spec* marked(const std::string& job) const {
        const auto found = jobs.find(job);
        return found == jobs.end() ? nullptr : found->second.marked.get();
    }

    // The job as it is stored, whatever has become of its release.
    [[nodiscard]] const job::Spec* stored(const std::string& job) const {
        return marked(job) != nullptr ? marked(job) : wish(job);
    }

    // A retired job counts as deleted, but a rollback can restore it with its anonymous volumes.
    [[nodiscard]] bool is_retired(const std::string& job) const {
        return spec(job) == nullptr && marked(job) != nullptr;
    }

    // The names of the project's jobs, including the retired ones.
    [[nodiscard]] std::vector<std::string> jobs_of(std::string_view project) const;

    // Null if this node does not have the whole release.
    [[nodiscard]] const ProjectRelease* project_release(const std::string& name) const;

    // The outcome of the release that has written the job, which must have marks.
    [[nodiscard]] const ReleaseOutcome& outcome_for(const job::Spec& member) const;

    [[nodiscard]] const ReleaseView& release(const std::string& job) const {
        static const ReleaseView kNoRelease{};
        const auto found = jobs.find(job);
        return found == jobs.end() ? kNoRelease : found->second.release;
    }

    // The job that is in force, and those that the end of a release may still put in its place.
    [[nodiscard]] std::vector<const job::Spec*> versions(const std::string& job) const;

    // With these devices, this node has all that some job had lacked here.
    [[nodiscard]] bool is_helped_by(const HostDevices& now) const;

    // Whether the job, the member, the address or the webhook that a note is about exists.
    [[nodiscard]] bool has_subject(const std::string& note) const;

    [[nodiscard]] std::string name_of(const NodeId& node) const;
};

}  // namespace shoal::placement
