// What can happen to the placement machine, and what it wants done.
#pragma once

#include "node/base/choice.h"
#include "node/base/endpoint.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/level.h"
#include "node/base/standing.h"
#include "node/base/time.h"
#include "placement/claim.h"
#include "placement/container.h"
#include "placement/devices.h"
#include "placement/job_words.h"
#include "placement/messages.h"
#include "placement/permit.h"
#include "placement/volume.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::placement {

// What a node says of itself (fact "node/self" of its origin log).
struct NodeFacts {
    std::string name{};
    std::string zone{};
    std::string version{};
    std::map<std::string, std::string> labels{};
    Resources capacity{};
    bool runtime = false;  // false: bids nothing (--runtime none)
    bool draining = false;
    std::vector<Endpoint> addresses{};
    bool privileged = false;            // runs jobs that need privileges (--allow-privileged)
    std::vector<std::string> binds{};   // folders that containers may mount, and all below them
    std::uint32_t level = kFirstLevel;  // see node/base/level.h
    // How often a device came that a job had lacked here: then others ask this node again.
    std::uint64_t devices_came = 0;
    bool routes = false;  // its containers have networks of their own, so they can share a port
    friend bool operator==(const NodeFacts&, const NodeFacts&) = default;
};

auto fields(Is<NodeFacts> auto& v) {
    return std::tie(v.name, v.zone, v.version, v.labels, v.capacity, v.runtime, v.draining,
                    v.addresses, v.privileged, v.binds, v.level, v.devices_came, v.routes);
}

[[nodiscard]] Bytes encode_facts(const NodeFacts& facts);
[[nodiscard]] Result<NodeFacts> decode_facts(ByteView bytes);

// ---- inputs

struct Start {
    NodeFacts facts{};
    bool alone = false;               // the roster holds no other member: coordinate at once
    std::vector<VolumeId> volumes{};  // whose directories are there
};

auto fields(Is<Start> auto& v) {
    return std::tie(v.facts, v.alone, v.volumes);
}

// The runtime's first complete list after boot. Until it came nothing is started or bid.
struct RuntimeListed {
    std::vector<ContainerReport> containers{};
};

auto fields(Is<RuntimeListed> auto& v) {
    return std::tie(v.containers);
}

// Why the runtime starts nothing at the moment; what it runs goes on. Empty: it starts containers
// again.
struct RuntimeTroubled {
    std::string why{};
};

auto fields(Is<RuntimeTroubled> auto& v) {
    return std::tie(v.why);
}

struct RuntimeReported {
    ContainerReport report{};
};

auto fields(Is<RuntimeReported> auto& v) {
    return std::tie(v.report);
}

// The winning version of a job. Nothing in `spec`: deleted (its tombstone is the evidence).
struct JobChanged {
    std::string job{};
    std::uint64_t gen = 0;
    std::optional<job::Spec> spec{};
    std::uint32_t sealed_at = 0;  // the level of its seal (node/job/sealed.h); 0: it has none
};

auto fields(Is<JobChanged> auto& v) {
    return std::tie(v.job, v.gen, v.spec, v.sealed_at);
}

// Some node's claim (also our own, echoed by the store), or its removal.
struct ClaimSeen {
    NodeId node{};
    SlotId slot{};
    Epoch epoch = 0;
    std::optional<Claim> claim{};
};

auto fields(Is<ClaimSeen> auto& v) {
    return std::tie(v.node, v.slot, v.epoch, v.claim);
}

// All claims that became visible at once. A node publishes its claims together, so they are looked
// at together: a mixture of old and new ones was never true anywhere.
struct ClaimsSeen {
    std::vector<ClaimSeen> claims{};
};

auto fields(Is<ClaimsSeen> auto& v) {
    return std::tie(v.claims);
}

// Some node's statement that it holds a volume (also our own, echoed by the store); nothing: it no
// longer does.
struct VolumeSeen {
    NodeId node{};
    VolumeId volume{};
    std::optional<VolumeRecord> record{};
};

auto fields(Is<VolumeSeen> auto& v) {
    return std::tie(v.node, v.volume, v.record);
}

// Whether this node has all of an image. Images that it never had are not mentioned.
struct ImageSeen {
    std::string digest{};
    bool here = false;
};

auto fields(Is<ImageSeen> auto& v) {
    return std::tie(v.digest, v.here);
}

// The size of an image, as told by a node that has it or that named it.
struct ImageWeighed {
    std::string digest{};
    std::uint64_t bytes = 0;
};

auto fields(Is<ImageWeighed> auto& v) {
    return std::tie(v.digest, v.bytes);
}

// A person decides about a volume of this node: from now on it is this folder of the host. Without
// one it is deleted; if a replica has it, nothing happens.
struct SetVolume {
    VolumeId volume{};
    std::string folder{};
};

auto fields(Is<SetVolume> auto& v) {
    return std::tie(v.volume, v.folder);
}

// This node's log had no room for the last claim about a promise, so nobody has heard of it.
struct ClaimRefused {
    SlotId slot{};
    Epoch epoch = 0;
};

auto fields(Is<ClaimRefused> auto& v) {
    return std::tie(v.slot, v.epoch);
}

struct FactsSeen {
    NodeId node{};
    std::optional<NodeFacts> facts{};
};

auto fields(Is<FactsSeen> auto& v) {
    return std::tie(v.node, v.facts);
}

struct PeerChanged {
    NodeId peer{};
    Standing standing = Standing::Alive;
    bool announced = false;
};

auto fields(Is<PeerChanged> auto& v) {
    return std::tie(v.peer, v.standing, v.announced);
}

struct SyncedWith {  // The store has completed one exchange with this member since boot.
    NodeId peer{};
};

auto fields(Is<SyncedWith> auto& v) {
    return std::tie(v.peer);
}

struct Receive {
    NodeId from{};
    Message message{};
};

auto fields(Is<Receive> auto& v) {
    return std::tie(v.from, v.message);
}

// The node is leaving: bid no more and stop what runs. Said a second time, the containers that
// still run are stopped sooner.
struct Drain {
    bool stop_containers = true;
    std::uint32_t grace_max_ms = kNoLimit;  // a shorter limit than the jobs' own

    static constexpr std::uint32_t kNoLimit = std::numeric_limits<std::uint32_t>::max();
};

auto fields(Is<Drain> auto& v) {
    return std::tie(v.stop_containers, v.grace_max_ms);
}

struct Persisted {
    Token token = 0;
};

auto fields(Is<Persisted> auto& v) {
    return std::tie(v.token);
}

struct PersistFailed {
    Token token = 0;
};

auto fields(Is<PersistFailed> auto& v) {
    return std::tie(v.token);
}

struct Tick {
    WallTime wall{};  // for the `since` of claims, shown to people only
};

auto fields(Is<Tick> auto& v) {
    return std::tie(v.wall);
}

// Which disk of this node is short of space, in words; empty: none. While one is, the node bids
// nothing.
struct DiskSpace {
    std::string low{};
};

auto fields(Is<DiskSpace> auto& v) {
    return std::tie(v.low);
}

// Whether this node hears the others badly, as membership measures it. While it does, it bids for
// nothing, unless there is nobody else.
struct LocalHealth {
    bool bad = false;
};

auto fields(Is<LocalHealth> auto& v) {
    return std::tie(v.bad);
}

// No member remembers these deleted jobs, or these members that left, any more: forget what is kept
// about them.
struct Forget {
    std::vector<std::string> jobs{};
    std::vector<NodeId> peers{};
};

auto fields(Is<Forget> auto& v) {
    return std::tie(v.jobs, v.peers);
}

using Input =
    Choice<std::variant<Start, RuntimeListed, RuntimeReported, JobChanged, ClaimsSeen, FactsSeen,
                        PeerChanged, SyncedWith, Receive, Drain, Persisted, PersistFailed, Tick,
                        DiskSpace, RuntimeTroubled, VolumeSeen, SetVolume, CheckReport, ImageSeen,
                        LocalHealth, ClaimRefused, ImageWeighed, Forget, PermitSeen, HostDevices>>;

// ---- effects

struct Send {
    NodeId to{};
    Message message{};
    friend bool operator==(const Send&, const Send&) = default;
};

auto fields(Is<Send> auto& v) {
    return std::tie(v.to, v.message);
}

struct Persist {
    Token token = 0;
    Batch batch{};
    friend bool operator==(const Persist&, const Persist&) = default;
};

auto fields(Is<Persist> auto& v) {
    return std::tie(v.token, v.batch);
}

// Publish the claim in this node's origin log; nothing: remove it from there.
struct PublishClaim {
    SlotId slot{};
    Epoch epoch = 0;
    std::optional<Claim> claim{};
    friend bool operator==(const PublishClaim&, const PublishClaim&) = default;
};

auto fields(Is<PublishClaim> auto& v) {
    return std::tie(v.slot, v.epoch, v.claim);
}

// Publish in this node's origin log that it holds the volume; nothing: that it no longer does.
struct PublishVolume {
    VolumeId volume{};
    std::optional<VolumeRecord> record{};
    friend bool operator==(const PublishVolume&, const PublishVolume&) = default;
};

auto fields(Is<PublishVolume> auto& v) {
    return std::tie(v.volume, v.record);
}

// Delete the volume's directory with all that is in it.
struct DeleteVolume {
    VolumeId volume{};
    friend bool operator==(const DeleteVolume&, const DeleteVolume&) = default;
};

auto fields(Is<DeleteVolume> auto& v) {
    return std::tie(v.volume);
}

// For events and `explain`: the coordinator has decided something about a slot, or the executor has
// news of its replica.
struct SlotDecided {
    SlotId slot{};
    enum class What : std::uint8_t {
        Pending,
        Awarded,
        Replacing,
        Satisfied,
        Replica
    } what = What::Pending;
    NodeId node{};
    std::string sentence{};
    friend bool operator==(const SlotDecided&, const SlotDecided&) = default;
};

auto fields(Is<SlotDecided> auto& v) {
    return std::tie(v.slot, v.what, v.node, v.sentence);
}

// Write the job in the registry as it follows from what this node coordinates. Two nodes that do so
// at once write the same.
struct WriteJob {
    std::string job{};
    std::uint64_t after = 0;          // the generation that was looked at
    std::optional<job::Spec> spec{};  // nothing: delete the job
    friend bool operator==(const WriteJob&, const WriteJob&) = default;
};

auto fields(Is<WriteJob> auto& v) {
    return std::tie(v.job, v.after, v.spec);
}

struct Drained {  // Answer to Drain: all that had to be stopped has ended.
    friend bool operator==(const Drained&, const Drained&) = default;
};

auto fields(Is<Drained> auto& /*v*/) {
    return std::tie();
}

using Effect =
    Choice<std::variant<Send, Persist, PublishClaim, StartContainer, StopContainer, SlotDecided,
                        Drained, PublishVolume, DeleteVolume, CheckContainer, WriteJob>>;
using Effects = std::vector<Effect>;

// ---- explain

// How a job stands, for people.
struct JobSummary {
    std::string name{};
    job::Spec spec{};
    std::uint32_t wanted = 0;   // slots that should run
    std::uint32_t healthy = 0;  // slots with a healthy claim on a node that is present
    std::string sentence{};     // what is missing and why; empty if nothing is known to be
};

// What one node answered when bids were asked for last, or why it was not asked.
struct Verdict {
    NodeId node{};
    bool bids = false;
    std::uint32_t price = 0;
    std::vector<Reason> reasons{};
    Instant at{};
};

auto fields(Is<Verdict> auto& v) {
    return std::tie(v.node, v.bids, v.price, v.reasons, v.at);
}

}  // namespace shoal::placement
