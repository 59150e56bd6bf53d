// The inputs of the placement machine.
#pragma once

#include "node/base/choice.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/shared.h"
#include "node/base/standing.h"
#include "node/base/time.h"
#include "placement/model/address.h"
#include "placement/model/backup_default.h"
#include "placement/model/certificate.h"
#include "placement/model/claim.h"
#include "placement/model/container.h"
#include "placement/model/copy_types.h"
#include "placement/model/devices.h"
#include "placement/model/gateway_ports.h"
#include "placement/model/job_words.h"
#include "placement/model/messages.h"
#include "placement/model/node_facts.h"
#include "placement/model/note.h"
#include "placement/model/permit.h"
#include "placement/model/project_release.h"
#include "placement/model/secret_record.h"
#include "placement/model/volume.h"
#include "placement/model/webhook.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::placement {

struct Start {
    NodeFacts facts{};
    bool alone = false;                  // the roster holds no other member: coordinate at once
    std::vector<VolumeId> volumes{};     // whose directories are there
    std::vector<GroupVolume> records{};  // those that are stored beside the directories
    WallTime holds_runs_before{};        // see View
};

auto fields(Is<Start> auto& v) {
    return std::tie(v.facts, v.alone, v.volumes, v.records, v.holds_runs_before);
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
    std::optional<Shared<Claim>> claim{};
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
    bool recoverable = false;  // of a removal: the data goes to the trash
};

auto fields(Is<SetVolume> auto& v) {
    return std::tie(v.volume, v.folder, v.recoverable);
}

// The host has examined the directory of a volume of this node.
struct VolumeExamined {
    VolumeId volume{};
    std::uint64_t version = 0;  // of the record when the examination began
    DirectoryState directory{};
    std::string path{};     // the host directory that the volume links to, if any
    bool accepted = false;  // A user wants to continue with the directory as it is.
};

auto fields(Is<VolumeExamined> auto& v) {
    return std::tie(v.volume, v.version, v.directory, v.path, v.accepted);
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

// This node's own facts have changed. Unlike FactsSeen, this does not wait for the disk.
struct OwnFacts {
    NodeFacts facts{};
};

auto fields(Is<OwnFacts> auto& v) {
    return std::tie(v.facts);
}

struct PeerChanged {
    NodeId peer{};
    Standing standing = Standing::Alive;
    bool announced = false;
    bool left_out = false;  // of the member list, without being revoked: it may still run
    bool revoked = false;
};

auto fields(Is<PeerChanged> auto& v) {
    return std::tie(v.peer, v.standing, v.announced, v.left_out, v.revoked);
}

// Whether the member list excludes this node. While it does, the node runs its own replicas and
// decides nothing else.
struct SelfExcluded {
    bool excluded = false;
};

auto fields(Is<SelfExcluded> auto& v) {
    return std::tie(v.excluded);
}

struct SyncedWith {  // The store has completed an exchange with this member.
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

// Whether only a reserve is left of this node's log. Meanwhile the node declines the tasks of
// batches.
struct LogSpace {
    bool low = false;
};

auto fields(Is<LogSpace> auto& v) {
    return std::tie(v.low);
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

// The warnings about limits that are nearly reached, by the note of the node that they concern.
struct NearLimits {
    std::map<std::string, std::string> warnings{};
};

auto fields(Is<NearLimits> auto& v) {
    return std::tie(v.warnings);
}

// All replicas of this node that have registered themselves.
struct SelfRegistrations {
    std::map<ContainerId, SelfRegistration> replicas{};
    friend bool operator==(const SelfRegistrations&, const SelfRegistrations&) = default;
};

auto fields(Is<SelfRegistrations> auto& v) {
    return std::tie(v.replicas);
}

// A user wants this replica of this node stopped, so that the coordinator fills its slot again.
struct RestartReplica {
    ContainerId id{};
};

auto fields(Is<RestartReplica> auto& v) {
    return std::tie(v.id);
}

using Input = Choice<std::variant<
    Start, RuntimeListed, RuntimeReported, JobChanged, ClaimsSeen, FactsSeen, PeerChanged,
    SyncedWith, Receive, Drain, Persisted, PersistFailed, Tick, DiskSpace, RuntimeTroubled,
    VolumeSeen, SetVolume, CheckReport, ImageSeen, LocalHealth, ClaimRefused, ImageWeighed, Forget,
    PermitSeen, HostDevices, OwnFacts, NoteSeen, WebhookChanged, DrainChanged, AlertSent,
    SelfExcluded, SecretChanged, CopyFactSeen, CopyRequest, CopyTaskDone, CertificateChanged,
    VolumeExamined, GatewayPorts, ReleaseSeen, NearLimits, AddressSeen, SelfRegistrations,
    RestartReplica, OutdatedImages, LogSpace, BackupDefaultChanged>>;

}  // namespace shoal::placement
