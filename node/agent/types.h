// What can happen to a node, and what it wants done in the world. The only vocabulary both drivers
// (node/host and chaos/) share with the agent.
#pragma once

#include "membership/types.h"
#include "node/base/choice.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/journal.h"
#include "node/base/time.h"
#include "node/job/stored_files.h"
#include "placement/model/types.h"
#include "store/types.h"
#include "trust/types.h"

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::agent {

// What travels between agents. The driver encodes it (node/agent/envelope.h), seals it and adds who
// sent it.
using Message =
    Choice<std::variant<membership::Message, store::Message, placement::Message, trust::Message>>;

enum class Channel : std::uint8_t {
    Datagram = 0,  // may be lost, reordered, doubled; small
    Stream =
        1,  // in order while the connection lives; what is lost with it is reported by StreamBroken
};

[[nodiscard]] constexpr bool valid(Channel channel) {
    return channel <= Channel::Stream;
}

// ---- inputs

// The inputs that the agent passes on unchanged have the types of their machines.
using membership::Restarting;
using membership::SeedsResolved;
using membership::Seek;
using membership::StreamBroken;
using membership::StreamProbed;
using placement::AlertSent;
using placement::CopyRequest;
using placement::CopyTaskDone;
using placement::DiskSpace;
using placement::RestartReplica;
using placement::RuntimeListed;
using placement::RuntimeReported;
using placement::RuntimeTroubled;
using placement::SetVolume;
using placement::VolumeExamined;

// First input of a boot; a node that is not in a cluster has no agent.
struct Start {
    Endpoint advertised{};
    bool has_seeds = false;
    placement::NodeFacts facts{};
    WallTime wall{};
    std::vector<job::VolumeId> volumes{};                  // whose directories are on this host
    std::vector<placement::GroupVolume> volume_records{};  // stored beside those directories
    Duration stall_grace = membership::kStallGrace;
};

auto fields(Is<Start> auto& v) {
    return std::tie(v.advertised, v.has_seeds, v.facts, v.wall, v.volumes, v.volume_records,
                    v.stall_grace);
}

struct Receive {
    NodeId from{};
    Endpoint source{};
    Channel channel = Channel::Datagram;
    Message message{};
};

auto fields(Is<Receive> auto& v) {
    return std::tie(v.from, v.source, v.channel, v.message);
}

struct Persisted {
    Token token = 0;
};

auto fields(Is<Persisted> auto& v) {
    return std::tie(v.token);
}

struct PersistFailed {
    Token token = 0;
    std::string why{};
};

auto fields(Is<PersistFailed> auto& v) {
    return std::tie(v.token, v.why);
}

struct CheckReported {
    placement::CheckReport report{};
};

auto fields(Is<CheckReported> auto& v) {
    return std::tie(v.report);
}

// A client's write to the shared map; answered by WriteDone with the same request.
struct ClientWrite {
    std::uint64_t request = 0;
    std::string key{};
    std::optional<Blob> body{};
    SubmissionId submission{};
    WallTime wall{};
    std::uint32_t acks = 0;
    bool only_if_absent = false;
};

auto fields(Is<ClientWrite> auto& v) {
    return std::tie(v.request, v.key, v.body, v.submission, v.wall, v.acks, v.only_if_absent);
}

// A client's job: like ClientWrite of its key, but the accepting agent sets template_gen.
struct ClientJob {
    std::uint64_t request = 0;
    job::Spec spec{};
    SubmissionId submission{};
    WallTime wall{};
    std::uint32_t acks = 0;
    bool only_if_absent = false;
    std::vector<job::FilePiece> pieces{};  // of its stored files; they are written before the job
    // The ID, user and message of the release that the write makes if it changes the job. Without
    // it, as for `scale`, the job belongs to `spec.release`.
    std::optional<job::ReleaseInfo> release{};
};

auto fields(Is<ClientJob> auto& v) {
    return std::tie(v.request, v.spec, v.submission, v.wall, v.acks, v.only_if_absent, v.pieces,
                    v.release);
}

// A client's release of a project: all of it is written, or nothing. One WriteDone answers it.
struct ClientRelease {
    std::uint64_t request = 0;
    std::string project{};
    job::ReleaseInfo info{};  // its user and message; `id` is the submission of all its writes
    WallTime wall{};
    std::uint32_t acks = 0;
    std::vector<ClientJob> jobs{};  // Only their `spec`, `pieces` and `release` count.
    std::vector<std::string> removals{};
    std::vector<std::string> stops{};
    std::vector<std::string> kept{};  // It waits for those whose own release is still open.
    std::map<std::string, placement::SecretRecord> secrets{};
    bool rollback = false;
    std::uint32_t deadline_ms = 0;
    bool rolls_back_by_default = false;  // The client has asked neither for nor against it.
};

auto fields(Is<ClientRelease> auto& v) {
    return std::tie(v.request, v.project, v.info, v.wall, v.acks, v.jobs, v.removals, v.stops,
                    v.kept, v.secrets, v.rollback, v.deadline_ms, v.rolls_back_by_default);
}

inline constexpr Duration kLeaveDeadlineMax = std::chrono::hours{24};

// Leave the cluster for good: drain, then say LEFT, then MustStop. `now`: stop the containers at
// once; otherwise they get their grace within `deadline`, which is none to kLeaveDeadlineMax.
// Before that, replicas have `drain_ms` to move to other nodes. With `awaits_volumes`, those with a
// standby have as long as they need, because the standby would take over without their last writes.
struct Leave {
    bool now = false;
    Duration deadline{};
    std::uint32_t drain_ms = 0;
    bool awaits_volumes = false;
};

auto fields(Is<Leave> auto& v) {
    return std::tie(v.now, v.deadline, v.drain_ms, v.awaits_volumes);
}

// The host is about to shut down: move replicas away for at most `drain_ms`, and accept no new ones
// until the agent starts again.
struct PrepareShutdown {
    std::uint32_t drain_ms = 0;
};

auto fields(Is<PrepareShutdown> auto& v) {
    return std::tie(v.drain_ms);
}

struct Tick {
    WallTime wall{};
};

auto fields(Is<Tick> auto& v) {
    return std::tie(v.wall);
}

// Facts of the host for this node's log. Only keys that begin with kImagePrefix, kLoginPrefix,
// kPermitPrefix, kServicePrefix, kNetworkPrefix or kBackupPrefix are taken. Its devices and the
// ports of its gateway stay with this node.
struct HostFacts {
    std::vector<store::Fact> facts{};
    std::optional<placement::HostDevices> devices{};
    std::optional<placement::GatewayPorts> gateway{};
    std::optional<std::string> disk_warning{};  // see placement::NodeFacts
    std::optional<placement::NearLimits> limits{};
    std::optional<placement::SelfRegistrations> registered{};
    std::optional<placement::OutdatedImages> outdated_images{};
    std::optional<bool> short_of_memory{};  // see placement::NodeFacts
};

auto fields(Is<HostFacts> auto& v) {
    return std::tie(v.facts, v.devices, v.gateway, v.disk_warning, v.limits, v.registered,
                    v.outdated_images, v.short_of_memory);
}

// A new kind of input is added last: recordings name them by their place.
using Input =
    Choice<std::variant<Start, Receive, SeedsResolved, StreamBroken, StreamProbed, Persisted,
                        PersistFailed, RuntimeListed, RuntimeReported, ClientWrite, ClientJob,
                        Leave, Restarting, Tick, HostFacts, DiskSpace, RuntimeTroubled, SetVolume,
                        CheckReported, Seek, PrepareShutdown, AlertSent, trust::Request,
                        CopyRequest, CopyTaskDone, VolumeExamined, ClientRelease, RestartReplica>>;

// ---- effects, in the order they are to be carried out

struct Transmit {
    NodeId to{};  // zero: whoever answers at `at` (a seed)
    Endpoint at{};
    Channel channel = Channel::Datagram;
    Message message{};
};

auto fields(Is<Transmit> auto& v) {
    return std::tie(v.to, v.at, v.channel, v.message);
}

// `sync`: answer with Persisted{token} once it is on disk, or PersistFailed. Without it the rows
// may be lost in a crash and nothing is answered.
struct Persist {
    Token token = 0;
    bool sync = true;
    Batch batch{};
};

auto fields(Is<Persist> auto& v) {
    return std::tie(v.token, v.sync, v.batch);
}

using membership::MemberChanged;
using membership::MustStop;
using membership::ProbeStream;
using membership::ResolveSeeds;
using placement::CheckContainer;
using placement::CopyResponse;
using placement::CopyTask;
using placement::DeleteVolume;
using placement::ReloadContainer;
using placement::SendAlert;
using placement::SlotDecided;
using placement::StartContainer;
using placement::StopContainer;
using store::EntryChanged;
using store::FactChanged;
using store::WriteDone;

using Effect =
    Choice<std::variant<Transmit, Persist, ResolveSeeds, ProbeStream, StartContainer, StopContainer,
                        WriteDone, MustStop, CheckContainer,
                        // What follows asks for nothing: it is told for logs, events and oracles.
                        MemberChanged, FactChanged, EntryChanged, SlotDecided, membership::Notice,
                        store::Notice, DeleteVolume, ReloadContainer, SendAlert, trust::Done,
                        trust::ListChanged, CopyTask, CopyResponse>>;
using Effects = std::vector<Effect>;

}  // namespace shoal::agent
