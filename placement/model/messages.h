// What coordinators and executors say to one another: the coordinator of a job asks for bids and
// awards slots, executors answer. Small messages, on streams.
#pragma once

#include "node/base/bytes.h"
#include "node/base/cause_fwd.h"
#include "node/base/choice.h"
#include "node/base/fields.h"
#include "node/base/id.h"
#include "placement/model/claim.h"
#include "placement/model/job_words.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

namespace shoal::placement {

// Why a node does not take a slot. It gives every reason that applies, each with its numbers.
enum class Filter : std::uint8_t {
    Cpu = 0,
    Memory = 1,
    Port = 2,
    Constraint = 3,
    PerNodeMax = 4,
    Draining = 5,
    NoRuntime = 6,
    NotSettled = 7,
    Unreachable = 8,  // the coordinator's view: not present
    NoAnswer = 9,     // asked, silent
    Backoff = 10,     // the template failed on this node lately
    Disk = 11,        // its journal refused a promise lately, or a disk is nearly full
    Privilege = 12,   // the job needs privileges that this node allows nobody
    Volume = 13,      // another node holds what the slot needs
    Bind = 14,        // a folder of the host that containers may not mount
    Image = 15,       // its image is not here; only makes it dearer
    Suspect = 16,     // the coordinator's view: accused of silence; asked last
    Flapping = 17,    // the same: died and came back too often lately; asked last
    Unwell = 18,      // hears the others badly
};

[[nodiscard]] constexpr bool valid(Filter filter) {
    return filter <= Filter::Unwell;
}

[[nodiscard]] std::string_view to_string(Filter filter);

struct Reason {
    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
    Filter filter = Filter::Cpu;
    std::uint64_t need = 0;
    std::uint64_t have = 0;
    std::string detail{};  // one sentence, numbers included
    Cause cause{};         // where one filter has several
    friend bool operator==(const Reason&, const Reason&) = default;
};

auto fields(Is<Reason> auto& v) {
    return std::tie(v.filter, v.need, v.have, v.detail, v.cause);
}

using Request = std::uint64_t;  // the asker's number, unique per its boot
using Ticket = std::uint64_t;   // the executor's number; dies after 5 s and with its boot

// A replica on the node that is asked: it would end before the new one starts, so its place counts
// as free.
struct Instead {
    std::uint32_t index = 0;
    Epoch epoch = 0;
    friend bool operator==(const Instead&, const Instead&) = default;
};

auto fields(Is<Instead> auto& v) {
    return std::tie(v.index, v.epoch);
}

// Which replicas of a lower priority a node may stop for a job.
enum class Preemption : std::uint8_t { None = 0, Tasks = 1, Any = 2 };

[[nodiscard]] constexpr bool valid(Preemption scope) {
    return scope <= Preemption::Any;
}

// What a node would have to stop for a replica. Replicas that are stopping anyway do not count.
struct Harm {
    std::int32_t priority = INT32_MIN;  // the highest among them
    std::uint32_t precious = 0;         // those with volumes, and the last healthy ones of a job
    std::uint32_t replicas = 0;
    friend auto operator<=>(const Harm&, const Harm&) = default;
};

auto fields(Is<Harm> auto& v) {
    return std::tie(v.priority, v.precious, v.replicas);
}

struct BidRequest {
    Request request = 0;
    std::string job{};
    std::uint64_t template_gen = 0;
    std::uint32_t slots = 0;
    Resources need{};
    std::vector<PortWish> ports{};
    std::vector<Constraint> constraints{};
    std::uint32_t per_node_max = 0;
    bool privileged = false;
    std::optional<Instead> instead{};
    std::string image{};
    std::vector<std::string> devices{};
    std::vector<std::string> secrets{};  // their names
    bool balances = false;               // always set, because nodes of 0.5.0 read it
    bool can_fetch = false;  // There is time to fetch the image, so its absence only breaks a tie.
    bool keeps_no_room = false;  // Other nodes keep room for the job while it does not fit.
    Preemption preempts = Preemption::None;
    friend bool operator==(const BidRequest&, const BidRequest&) = default;

    static constexpr std::size_t kReleasedFields = 13;  // see fields_in_use()
};

auto fields(Is<BidRequest> auto& v) {
    return std::tie(v.request, v.job, v.template_gen, v.slots, v.need, v.ports, v.constraints,
                    v.per_node_max, v.privileged, v.instead, v.image, v.devices, v.secrets,
                    v.balances, v.can_fetch, v.keeps_no_room, v.preempts);
}

// prices[i] is the price of the (i+1)-th slot. Prices never fall, and there are as many as the node
// would take slots.
struct Bid {
    Request request = 0;
    Ticket ticket = 0;
    std::vector<std::uint32_t> prices{};
    bool lacks_image = false;    // the prices include fetching it
    bool in_line = false;        // The job is in the node's waiting line.
    std::optional<Harm> harm{};  // The node has room for one replica only if it preempts others.
    friend bool operator==(const Bid&, const Bid&) = default;

    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
};

auto fields(Is<Bid> auto& v) {
    return std::tie(v.request, v.ticket, v.prices, v.lacks_image, v.in_line, v.harm);
}

struct NoBid {
    Request request = 0;
    std::vector<Reason> reasons{};
    bool in_line = false;  // see Bid
    friend bool operator==(const NoBid&, const NoBid&) = default;

    static constexpr std::size_t kReleasedFields = 2;  // see fields_in_use()
};

auto fields(Is<NoBid> auto& v) {
    return std::tie(v.request, v.reasons, v.in_line);
}

struct AwardedSlot {
    std::uint32_t index = 0;
    Epoch epoch = 0;
    std::optional<Replaces> replaces{};
    bool stop_first = false;  // the replica that it replaces stops first, here or elsewhere
    friend bool operator==(const AwardedSlot&, const AwardedSlot&) = default;
};

auto fields(Is<AwardedSlot> auto& v) {
    return std::tie(v.index, v.epoch, v.replaces, v.stop_first);
}

// One per winner and round. Idempotent on (job, slot, epoch); resent until answered.
struct Award {
    Request request = 0;
    Ticket ticket = 0;
    job::Spec spec{};
    std::vector<AwardedSlot> slots{};
    Preemption preempts = Preemption::None;
    friend bool operator==(const Award&, const Award&) = default;

    static constexpr std::size_t kReleasedFields = 4;  // see fields_in_use()
};

auto fields(Is<Award> auto& v) {
    return std::tie(v.request, v.ticket, v.spec, v.slots, v.preempts);
}

enum class Refusal : std::uint8_t {
    NoCapacity = 0,
    LowerEpoch = 1,  // highest_epoch says what must be exceeded
    StaleSpec = 2,   // template_gen says what is known here
    Expired = 3,     // no such ticket (any more)
    Draining = 4,
    Taken = 5,    // another live claim of the slot is known, which the award does not replace
    Deleted = 6,  // the job's tombstone is known here
    Disk = 7,     // the ledger could not be written
    Privilege = 8,
    Volume = 9,  // another node holds a volume of the slot
    Bind = 10,   // no container may mount that folder here
};

[[nodiscard]] constexpr bool valid(Refusal refusal) {
    return refusal <= Refusal::Bind;
}

[[nodiscard]] std::string_view to_string(Refusal refusal);

struct AcceptedSlot {
    std::uint32_t index = 0;
    Epoch epoch = 0;
    std::uint64_t token = 0;
    friend bool operator==(const AcceptedSlot&, const AcceptedSlot&) = default;
};

auto fields(Is<AcceptedSlot> auto& v) {
    return std::tie(v.index, v.epoch, v.token);
}

struct RefusedSlot {
    std::uint32_t index = 0;
    Epoch epoch = 0;
    Refusal why = Refusal::NoCapacity;
    Epoch highest_epoch = 0;
    std::uint64_t template_gen = 0;
    std::string detail{};
    friend bool operator==(const RefusedSlot&, const RefusedSlot&) = default;
};

auto fields(Is<RefusedSlot> auto& v) {
    return std::tie(v.index, v.epoch, v.why, v.highest_epoch, v.template_gen, v.detail);
}

// Sent after the ledger is synced.
struct Awarded {
    Request request = 0;
    std::string job{};
    std::vector<AcceptedSlot> accepted{};
    std::vector<RefusedSlot> refused{};
    friend bool operator==(const Awarded&, const Awarded&) = default;
};

auto fields(Is<Awarded> auto& v) {
    return std::tie(v.request, v.job, v.accepted, v.refused);
}

// A lower rank asks a higher one whether it looks after the job.
struct StatusRequest {
    Request request = 0;
    std::string job{};
    friend bool operator==(const StatusRequest&, const StatusRequest&) = default;
};

auto fields(Is<StatusRequest> auto& v) {
    return std::tie(v.request, v.job);
}

struct Status {
    Request request = 0;
    std::string job{};
    bool settled = false;  // false counts as no answer
    friend bool operator==(const Status&, const Status&) = default;
};

auto fields(Is<Status> auto& v) {
    return std::tie(v.request, v.job, v.settled);
}

// The coordinator asks a replica's node to reload it with the template that is in force. The
// replica's claim is the answer.
struct ReloadRequest {
    SlotId slot{};
    Epoch epoch = 0;
    std::uint64_t template_gen = 0;
    std::uint64_t template_hash = 0;
    friend bool operator==(const ReloadRequest&, const ReloadRequest&) = default;
};

auto fields(Is<ReloadRequest> auto& v) {
    return std::tie(v.slot, v.epoch, v.template_gen, v.template_hash);
}

// An executor has room for a job in its waiting line. The coordinator asks for a bid, or withdraws.
struct Invitation {
    std::string job{};
    friend bool operator==(const Invitation&, const Invitation&) = default;
};

auto fields(Is<Invitation> auto& v) {
    return std::tie(v.job);
}

// The coordinator takes a job out of an executor's waiting line.
struct Withdrawal {
    std::string job{};
    friend bool operator==(const Withdrawal&, const Withdrawal&) = default;
};

auto fields(Is<Withdrawal> auto& v) {
    return std::tie(v.job);
}

using Message = Choice<std::variant<BidRequest, Bid, NoBid, Award, Awarded, StatusRequest, Status,
                                    ReloadRequest, Invitation, Withdrawal>>;

}  // namespace shoal::placement
