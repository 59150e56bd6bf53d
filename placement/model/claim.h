// What runs: the executor's own word about one slot, kept in its origin log under
// "alloc/<job>/<slot index>/<epoch>" for everybody to read.
#pragma once

#include "node/base/fields.h"
#include "node/base/id.h"
#include "node/base/result.h"
#include "node/base/status_text.h"
#include "node/base/time.h"
#include "node/job/port_range.h"
#include "placement/model/job_words.h"

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace shoal::placement {

using Epoch = std::uint64_t;

// No slot is replaced this often. A claim above it is made up, and would leave no epochs for later
// replicas.
inline constexpr Epoch kEpochMax = Epoch{1} << 62U;

struct SlotId {
    std::string job{};
    std::uint32_t index = 0;
    friend auto operator<=>(const SlotId&, const SlotId&) = default;
};

auto fields(Is<SlotId> auto& v) {
    return std::tie(v.job, v.index);
}

// The slot of a global job that this node alone may have (slots.h). The number is made of the
// node's id. Ids are hashes, so two nodes hardly ever share a number; if they do, one of them goes
// without a replica.
[[nodiscard]] constexpr std::uint32_t slot_of(const NodeId& node) {
    constexpr std::uint64_t kNumbers = (std::uint64_t{1} << 32U) - job::kReplicasMax;
    return job::kReplicasMax + static_cast<std::uint32_t>(node.low % kNumbers);
}

enum class ReplaceKind : std::uint8_t { Moved = 0, PresumedLost = 1 };

[[nodiscard]] constexpr bool valid(ReplaceKind kind) {
    return kind <= ReplaceKind::PresumedLost;
}

struct Replaces {
    NodeId node{};
    Epoch epoch = 0;
    ReplaceKind kind = ReplaceKind::Moved;
    friend bool operator==(const Replaces&, const Replaces&) = default;
};

auto fields(Is<Replaces> auto& v) {
    return std::tie(v.node, v.epoch, v.kind);
}

// True if the replica that `replaces` belongs to takes the place of the one on `node` with `epoch`,
// which ends once the new one is healthy.
[[nodiscard]] inline bool has_moved(const std::optional<Replaces>& replaces, const NodeId& node,
                                    Epoch epoch) {
    return replaces && replaces->kind == ReplaceKind::Moved && replaces->node == node &&
           replaces->epoch == epoch;
}

// The states a replica goes through, in the words of the executor that runs it.
enum class ClaimState : std::uint8_t {
    Awarded = 0,    // in the ledger, synced
    Pulling = 1,    // its image comes from another node
    Starting = 2,   // the runtime was asked, or it runs and its check has not passed yet
    Healthy = 3,    // runs (and passes its check, where it has one)
    Unhealthy = 4,  // runs, and its check fails
    Backoff = 5,    // exited, or was stopped as unhealthy; will be started again
    Draining = 6,   // stops, for a reason given
    Stopped = 7,
    Failed = 8,  // gave up; the slot goes back to the coordinator
    Complete = 9,
    Lost = 10,  // found without its container, and somebody else runs the slot
};

[[nodiscard]] constexpr bool valid(ClaimState state) {
    return state <= ClaimState::Lost;
}

// A state that only newer nodes know: the replica keeps its slot, and nothing ends for its sake.
[[nodiscard]] constexpr ClaimState if_unknown(ClaimState /*state*/) {
    return ClaimState::Starting;
}

[[nodiscard]] std::string_view to_string(ClaimState state);

// From awarded to unhealthy, back-off included: the replica holds its slot and its capacity.
[[nodiscard]] constexpr bool is_live(ClaimState state) {
    return state <= ClaimState::Backoff;
}

// A port of a replica and the port of its node that leads there, for the other nodes.
struct ServedPort {
    PlainPort port{};
    std::uint16_t host_port = 0;
    std::uint16_t count = 1;  // of a range that begins at these two
    friend auto operator<=>(const ServedPort&, const ServedPort&) = default;
};

auto fields(Is<ServedPort> auto& v) {
    return std::tie(v.port, v.host_port, v.count);
}

// The template whose files a replica is loading, or has failed to load (executor/reload.md).
struct ReloadStatus {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    std::uint64_t template_gen = 0;                    // 0: there is none
    std::uint64_t template_hash = 0;
    bool failed = false;
    std::string detail{};  // why it has failed, or what it waits for
    StatusCode code{};
    friend bool operator==(const ReloadStatus&, const ReloadStatus&) = default;
};

auto fields(Is<ReloadStatus> auto& v) {
    return std::tie(v.template_gen, v.template_hash, v.failed, v.detail, v.code);
}

// What a replica has registered for itself with Consul, Eureka or Nacos (node/catalog/binding.h).
struct SelfRegistration {
    using Names = std::map<std::uint32_t, bool>;

    Names names{};  // by the hash of a service's name: whether its registration is passing
    std::uint32_t linger_ms = 0;  // for how long callers keep their lists
    friend bool operator==(const SelfRegistration&, const SelfRegistration&) = default;
};

auto fields(Is<SelfRegistration> auto& v) {
    return std::tie(v.names, v.linger_ms);
}

// The data of a volume on which a pre_start hook has run (rules/hooks/hook_data.h).
struct DataStamp {
    VolumeId volume{};
    WallTime since{};  // see VolumeRecord
    friend bool operator==(const DataStamp&, const DataStamp&) = default;
};

auto fields(Is<DataStamp> auto& v) {
    return std::tie(v.volume, v.since);
}

struct Claim {
    static constexpr std::size_t kReleasedFields = 27;  // see fields_in_use()
    SlotId slot{};
    Epoch epoch = 0;
    std::uint64_t template_gen = 0;
    std::uint64_t template_hash = 0;
    std::optional<Replaces> replaces{};
    ClaimState state = ClaimState::Awarded;
    WallTime since{};
    std::uint64_t token = 0;
    Resources need{};
    std::vector<std::uint16_t> host_ports{};  // the first of each published PortWish, in its order
    std::uint32_t restarts = 0;
    std::int32_t exit_code = 0;
    std::string detail{};              // why it is in this state, for a person
    std::vector<ServedPort> serves{};  // of jobs with siblings: what those on other nodes reach
    Health health = Health::None;
    std::uint32_t check_failures = 0;  // in a row, that counted
    std::string check_output{};        // what the last one said
    bool on_trial = false;             // healthy, but too shortly for what it replaces to end
    bool of_node = false;              // it failed because the node could start nothing at all
    std::vector<std::uint16_t> host_port_counts{};  // for each of host_ports; empty without a range
    bool watched = false;         // healthy, and within the monitor period of its release
    std::string stumbled{};       // how it first failed while it was monitored; this never clears
    bool waits_for_stop = false;  // it starts when the replica in `replaces` has stopped
    bool canary = false;          // it stays on trial, beside the old replica, until it is promoted
    std::uint64_t reload_shape = 0;  // see reload_shape()
    ReloadStatus reload{};
    std::int64_t run = 0;  // job::LatestRun::time_ms; 0 for a job without a trigger
    StatusCode detail_code{};
    StatusCode stumbled_code{};
    WallTime started{};  // when the runtime was last asked to start it; 0 from an older node
    SelfRegistration registered{};
    std::vector<DataStamp> data{};
    friend bool operator==(const Claim&, const Claim&) = default;
};

auto fields(Is<Claim> auto& v) {
    return std::tie(v.slot, v.epoch, v.template_gen, v.template_hash, v.replaces, v.state, v.since,
                    v.token, v.need, v.host_ports, v.restarts, v.exit_code, v.detail, v.serves,
                    v.health, v.check_failures, v.check_output, v.on_trial, v.of_node,
                    v.host_port_counts, v.watched, v.stumbled, v.waits_for_stop, v.canary,
                    v.reload_shape, v.reload, v.run, v.detail_code, v.stumbled_code, v.started,
                    v.registered, v.data);
}

[[nodiscard]] inline StatusText status_of(const Claim& claim) {
    return {claim.detail, claim.detail_code};
}

// Returns the published host ports. A claim does not say their protocols, so all count as TCP.
[[nodiscard]] std::vector<job::PortSpan> published_spans(const Claim& claim);
[[nodiscard]] bool publishes(const Claim& claim, std::uint16_t host_port);

// Returns what the replica serves port by port, without large ranges.
[[nodiscard]] std::vector<ServedPort> single_served_ports(const Claim& claim);

// True if the job has a run, and the claim belongs to another one or to none.
[[nodiscard]] inline bool is_of_other_run(const Claim& claim, const job::Spec& spec) {
    return spec.run.time_ms != 0 && claim.run != spec.run.time_ms;
}

// Runs what the job wants. A replica of the latest run does, even if the job has changed since.
[[nodiscard]] inline bool is_of(const Claim& claim, const job::Spec& spec) {
    if (claim.run != 0 || spec.run.time_ms != 0) return claim.run == spec.run.time_ms;
    const bool same = spec.template_hash == 0 || claim.template_hash == spec.template_hash;
    return claim.template_gen == spec.template_gen && same;
}

// Healthy for long enough that the replicas it replaces may end.
[[nodiscard]] inline bool stands(const Claim& claim) {
    return claim.state == ClaimState::Healthy && !claim.on_trial;
}

[[nodiscard]] bool is_lingering(const Claim& claim);

// True if the slot needs no further replica: the replica has run to its end, or its job must not
// run twice and it has run. (If it never got to run, it is tried elsewhere.)
[[nodiscard]] bool is_over(const Claim& claim, const job::Spec& spec);

[[nodiscard]] std::string claim_key(const SlotId& slot, Epoch epoch);

struct ClaimKey {
    SlotId slot{};
    Epoch epoch = 0;
};

[[nodiscard]] std::optional<ClaimKey> parse_claim_key(std::string_view key);
[[nodiscard]] Bytes encode_claim(const Claim& claim);
[[nodiscard]] Result<Claim> decode_claim(ByteView bytes);

// "web.2": a slot as people write it.
[[nodiscard]] std::string to_string(const SlotId& slot);

// A claim and the node that made it.
struct Held {
    NodeId node{};
    Claim claim{};
    friend bool operator==(const Held&, const Held&) = default;
};

// Which of the claims of one slot counts. Claims that a healthy one has replaced as moved, directly
// or through others, drop out. Among the healthy ones that remain, the highest template_gen wins,
// then the epoch (the lowest for Oldest, the highest for Newest), then a hash. Nothing if none is
// healthy; a replica on trial is not healthy yet. This is a pure function of the claims, so every
// node comes to the same answer.
[[nodiscard]] std::optional<Held> winner(const std::vector<Held>& claims, Reconcile policy);

}  // namespace shoal::placement
