// What is wanted: a job, its slots and what one replica needs. Travels as opaque bytes under
// "job/<name>" in the shared map; only placement and the API read it.
#pragma once

#include "node/base/bytes.h"
#include "node/base/fields.h"
#include "node/base/rest.h"
#include "node/base/result.h"
#include "node/base/time.h"
#include "node/job/after.h"
#include "node/job/batch.h"
#include "node/job/data_protection.h"
#include "node/job/files.h"
#include "node/job/health.h"
#include "node/job/hooks.h"
#include "node/job/mounts.h"
#include "node/job/names.h"
#include "node/job/on_change.h"
#include "node/job/probes.h"
#include "node/job/process.h"
#include "node/job/release.h"
#include "node/job/release_marks.h"
#include "node/job/route.h"
#include "node/job/run.h"
#include "node/job/secrets.h"

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace shoal::job {

struct Resources {
    std::uint32_t cpu_milli = 0;  // thousandths of a core
    std::uint64_t memory_bytes = 0;
    friend bool operator==(const Resources&, const Resources&) = default;
};

auto fields(Is<Resources> auto& v) {
    return std::tie(v.cpu_milli, v.memory_bytes);
}

// What is reserved for a replica whose job does not say what it needs: 50 thousandths of a core and
// 64 MiB.
inline constexpr Resources kDefaultNeed{50, 64ULL << 20U};

struct PortWish {
    std::string host_ip{};        // empty = every address
    std::uint16_t host_port = 0;  // 0 = the node chooses
    std::uint16_t container_port = 0;
    Protocol protocol = Protocol::Tcp;
    PortReach reach = PortReach::Published;  // if for the other nodes alone, host_ip is empty
    // The lowest free one from host_port to this; 0: host_port alone, as older nodes take it.
    std::uint16_t host_port_last = 0;
    // All replicas share host_port, and every node answers there. Each replica gets another port
    // for the other nodes. Set by the accepting node, from Template::publish.
    bool shared = false;
    // The end of a range that begins at container_port (port_range.h); 0: a single port.
    std::uint16_t container_port_last = 0;
    Rest rest{};
    friend bool operator==(const PortWish&, const PortWish&) = default;

    static constexpr std::size_t kReleasedFields = 7;  // see fields_in_use()
};

auto fields(Is<PortWish> auto& v) {
    return std::tie(v.host_ip, v.host_port, v.container_port, v.protocol, v.reach, v.host_port_last,
                    v.shared, v.container_port_last, v.rest);
}

// As a `host_ip`.
[[nodiscard]] inline bool is_any_address(const std::string& ip) {
    return ip.empty() || ip == "0.0.0.0";
}

// node.name, node.zone, node.platform.arch, node.labels.<key>
struct Constraint {
    // Only jobs use In. Its value is a list that is separated by commas.
    enum class Op : std::uint8_t { Equals = 0, NotEquals = 1, Exists = 2, In = 3 };

    std::string attribute{};
    Op op = Op::Equals;
    std::string value{};
    Rest rest{};
    friend bool operator==(const Constraint&, const Constraint&) = default;

    [[nodiscard]] friend constexpr bool valid(Op kind) { return kind <= Op::In; }
};

auto fields(Is<Constraint> auto& v) {
    return std::tie(v.attribute, v.op, v.value, v.rest);
}

inline constexpr std::size_t kImageNameMax = 512;

// Where the ports that a job publishes by number answer.
enum class Publish : std::uint8_t {
    Usual = 0,    // as Ingress where the cluster can do that, else as Host
    Host = 1,     // on the node of each replica
    Ingress = 2,  // on the other nodes too, in the network that the members share
    All = 3,      // at every address of every node
};

[[nodiscard]] constexpr bool valid(Publish where) {
    return where <= Publish::All;
}

// When an additional container of a pod runs. Init containers and sidecars start in the order of
// their list.
enum class ContainerRole : std::uint8_t {
    Companion = 0,  // It starts after the main container, and stops before it.
    Sidecar = 1,    // It starts before the main container, and stops after it.
    Init = 2,       // It must succeed before the next container starts.
};

[[nodiscard]] constexpr bool valid(ContainerRole role) {
    return role <= ContainerRole::Init;
}

// When a companion that has ended is started again.
enum class CompanionRestart : std::uint8_t { AsJob = 0, Always = 1, OnFailure = 2, Never = 3 };

[[nodiscard]] constexpr bool valid(CompanionRestart policy) {
    return policy <= CompanionRestart::Never;
}

// An additional container of each replica (pod.h).
struct PodContainer {
    std::string name{};
    ContainerRole role = ContainerRole::Companion;
    std::string image{};
    std::vector<std::string> entrypoint{};
    std::vector<std::string> command{};
    std::map<std::string, std::string> environment{};
    Resources need{};
    Resources reservation{};
    bool init = false;
    ProcessWish process{};
    // The remaining fields apply only to companions.
    CompanionRestart restart = CompanionRestart::AsJob;
    std::vector<std::string> after{};  // it starts only while these containers are ready
    bool must_complete = false;        // it is ready only when it has exited with status 0
    Rest rest{};
    friend bool operator==(const PodContainer&, const PodContainer&) = default;

    static constexpr std::size_t kReleasedFields = 10;  // see fields_in_use()
};

auto fields(Is<PodContainer> auto& v) {
    return std::tie(v.name, v.role, v.image, v.entrypoint, v.command, v.environment, v.need,
                    v.reservation, v.init, v.process, v.restart, v.after, v.must_complete, v.rest);
}

// All that shapes one replica: its hash says whether a change restarts anything.
struct Template {
    std::string image{};
    std::vector<std::string> entrypoint{};
    std::vector<std::string> command{};
    std::map<std::string, std::string> environment{};
    std::map<std::string, std::string> labels{};
    Resources need{};  // the limits; 0: none
    std::vector<PortWish> ports{};
    std::uint32_t stop_grace_ms = 10'000;
    bool init = false;  // shoal's own process 1 starts the program
    ProcessWish process{};
    std::vector<Mount> mounts{};
    std::vector<File> files{};
    HealthCheck health{};
    Publish publish = Publish::Usual;
    Resources reservation{};  // what placement counts; 0: the limit
    bool templates = false;   // the node fills in those of Swarm (node/job/templates.h)
    std::vector<ExecHook> post_start{};
    std::vector<ExecHook> pre_stop{};
    std::vector<SecretMount> secrets{};
    // Those for which the image has a variant (platform.h). The accepting node sets them. They
    // follow from the image, so template_hash() ignores them.
    std::vector<std::string> architectures{};
    std::vector<Probe> probes{};
    std::string container_name{};  // of the main container; it may be empty
    std::vector<PodContainer> containers{};
    Rest rest{};
    friend bool operator==(const Template&, const Template&) = default;

    static constexpr std::size_t kReleasedFields = 14;  // see fields_in_use()
};

auto fields(Is<Template> auto& v) {
    return std::tie(v.image, v.entrypoint, v.command, v.environment, v.labels, v.need, v.ports,
                    v.stop_grace_ms, v.init, v.process, v.mounts, v.files, v.health, v.publish,
                    v.reservation, v.templates, v.post_start, v.pre_stop, v.secrets,
                    v.architectures, v.probes, v.container_name, v.containers, v.rest);
}

enum class RestartPolicy : std::uint8_t { Always = 0, OnFailure = 1, Never = 2 };

[[nodiscard]] constexpr bool valid(RestartPolicy policy) {
    return policy <= RestartPolicy::Never;
}

// Run is Replace, and a node that is cut off starts the job's scheduled runs too.
enum class OnPartition : std::uint8_t { Replace = 0, Keep = 1, Run = 2 };

[[nodiscard]] constexpr bool valid(OnPartition policy) {
    return policy <= OnPartition::Run;
}

enum class Reconcile : std::uint8_t { Oldest = 0, Newest = 1 };

[[nodiscard]] constexpr bool valid(Reconcile policy) {
    return policy <= Reconcile::Newest;
}

// What becomes of a slot whose volume is on a lost node: it waits for the node, starts elsewhere
// with an empty volume, or starts with the volume's standby copy.
enum class OnVolumeLoss : std::uint8_t { Wait = 0, Recreate = 1, Standby = 2 };

[[nodiscard]] constexpr bool valid(OnVolumeLoss policy) {
    return policy <= OnVolumeLoss::Standby;
}

// The routes of a job before a release changed them.
struct EarlierRoutes {
    std::vector<Route> routes{};
    std::map<std::string, WallTime> since{};  // see RouteState
    Rest rest{};
    friend bool operator==(const EarlierRoutes&, const EarlierRoutes&) = default;
};

auto fields(Is<EarlierRoutes> auto& v) {
    return std::tie(v.routes, v.since, v.rest);
}

// The last template that is known to be good, to which a failed release returns.
struct Before {
    Template container{};
    std::uint64_t template_gen = 0;
    std::uint64_t template_hash = 0;
    ReleaseInfo release{};
    std::optional<EarlierRoutes> routing{};  // nothing: the release has kept the routes
    bool by_default = false;  // A failure returns to it, although the job does not ask for that.
    bool safe_defaults = false;  // see Spec
    Rest rest{};
    friend bool operator==(const Before&, const Before&) = default;

    static constexpr std::size_t kReleasedFields = 5;  // see fields_in_use()
};

auto fields(Is<Before> auto& v) {
    return std::tie(v.container, v.template_gen, v.template_hash, v.release, v.routing,
                    v.by_default, v.safe_defaults, v.rest);
}

struct Spec {
    std::string name{};
    std::uint32_t replicas = 1;
    Template container{};
    std::vector<Constraint> constraints{};
    std::uint32_t per_node_max = 0;  // 0 = no limit
    RestartPolicy restart = RestartPolicy::Always;
    OnPartition on_partition = OnPartition::Replace;
    Reconcile reconcile = Reconcile::Oldest;
    std::uint64_t template_gen =
        0;  // the gen at which `container` last changed; set by the accepting node
    std::vector<std::string> spread{};  // attributes to differ in, the first counts most
    Naming naming{};
    OnVolumeLoss on_volume_loss = OnVolumeLoss::Wait;
    std::vector<After> after{};  // what the job waits for before it is first placed
    bool global =
        false;  // one replica on each node that holds the constraints, whatever `replicas` says
    // The hash of `container`, set together with template_gen: two edits that did not know of each
    // other may have the same generation. It is kept and never computed again, for another version
    // of shoal may compute it differently. 0: written before there was a hash.
    std::uint64_t template_hash = 0;
    std::uint32_t remove_after_ms = 0;  // after all its replicas have ended; 0: it stays
    std::uint32_t ttl_ms = 0;           // the job is removed this long after its last renewal
    WallTime expires{};                 // set by the accepting node, with set_ttl()
    std::vector<Schedule> schedule{};
    ManualStart manual = ManualStart::Allowed;
    BatchOptions batch{};
    UpdatePolicy update{};
    RollbackPolicy rollback{};
    Hold hold{};
    std::optional<Before> before{};  // set by the accepting node; it has a size limit of its own
    ReleaseInfo release{};
    ReleaseHooks hooks{};
    OnChange on_change{};
    TriggerState trigger{};
    LatestRun run{};
    StandbyOptions standby{};
    BackupOptions backup{};
    std::vector<Route> routes{};
    RouteState route_state{};
    bool ordered_start = false;           // a slot is first placed when all lower slots are healthy
    std::optional<ReleaseMarks> marks{};  // like `before`, outside the seal and the size limit
    std::uint32_t linger_ms = kUnset;     // unset: it follows from what the replica has registered
    std::int32_t priority = 0;            // see docs/decisions/scarce-room.md
    bool preempts = true;                 // Replicas of a lower priority may be stopped for it.
    bool from_offer = false;              // It is a task that a framework has placed.
    // The job states an oom_score_adj of 0, so none of its containers gets a default score. This is
    // outside the template, whose hash must stay what it was when 0 meant the same as no score.
    bool zero_oom_score = false;
    bool separate_volumes = false;  // The replicas are meant to have a volume each.
    // Set by the accepting node. Without it, the job keeps the access that 0.5.0 gave by default.
    // That release ignores it, so it needs no seal.
    bool safe_defaults = false;
    Rest rest{};
    friend bool operator==(const Spec&, const Spec&) = default;

    static constexpr std::size_t kReleasedFields = 16;  // see fields_in_use()
};

auto fields(Is<Spec> auto& v) {
    return std::tie(v.name, v.replicas, v.container, v.constraints, v.per_node_max, v.restart,
                    v.on_partition, v.reconcile, v.template_gen, v.spread, v.naming,
                    v.on_volume_loss, v.after, v.global, v.template_hash, v.remove_after_ms,
                    v.ttl_ms, v.expires, v.schedule, v.manual, v.batch, v.update, v.rollback,
                    v.hold, v.before, v.release, v.hooks, v.on_change, v.trigger, v.run, v.standby,
                    v.backup, v.routes, v.route_state, v.ordered_start, v.marks, v.linger_ms,
                    v.priority, v.preempts, v.from_offer, v.zero_oom_score, v.separate_volumes,
                    v.safe_defaults, v.rest);
}

// Starts the job's time to live at `now`. A `ttl_ms` of 0 makes the job permanent.
inline void set_ttl(Spec& spec, std::uint32_t ttl_ms, WallTime now) {
    spec.ttl_ms = ttl_ms;
    spec.expires = ttl_ms == 0 ? WallTime{} : WallTime{now.ms + ttl_ms};
}

inline constexpr std::uint32_t kReplicasMax = 10'000;
inline constexpr std::size_t kPortsMax = 256;
inline constexpr std::uint32_t kPortRangeMax = 1024;  // ports of the host that one is chosen of
inline constexpr std::size_t kConstraintsMax = 64;
inline constexpr std::size_t kConstraintBytesMax = 512;
inline constexpr std::size_t kSpreadMax = 8;
inline constexpr std::size_t kSpecTextMax = 64 * 1024;  // a promise keeps a copy of it
inline constexpr Resources kNeedMax{10'000'000,
                                    1ULL << 50U};  // of one replica: no machine is larger

// 1 to 128 lower-case letters, digits, '-', '_', in parts divided by '/': safe as a path.
[[nodiscard]] bool is_name(const std::string& name);

// Says what is wrong with a spec and what would be right; nothing if it is fine.
[[nodiscard]] Result<void> validate(const Spec& spec);
[[nodiscard]] Result<void> validate_constraints(const std::vector<Constraint>& constraints);

[[nodiscard]] std::uint64_t template_hash(const Template& container);

// Returns the job with that template and its routes in place of its own, and without `before`. It
// is detached from its hook jobs, which belong to its own template.
[[nodiscard]] Spec with_template(Spec spec, const Before& before);

// What counts towards kSpecTextMax.
[[nodiscard]] std::size_t text_size(const Spec& spec);

[[nodiscard]] Bytes encode(const Spec& spec);
[[nodiscard]] Result<Spec> decode(ByteView bytes);

// "job/<name>", the key of a job in the shared map.
[[nodiscard]] std::string key_of(const std::string& name);
[[nodiscard]] bool is_key(const std::string& key);

}  // namespace shoal::job
