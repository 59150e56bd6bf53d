// What this node has promised to run: the only truth about its capacity.
//
// Single-threaded and on disk before anything starts, so over-commit is impossible by construction.
// A promise that ended leaves the slot's epoch behind, so that no epoch is used twice within one
// life of the disk.
#pragma once

#include "node/base/fields.h"
#include "node/base/index.h"
#include "node/base/journal.h"
#include "node/base/result.h"
#include "placement/model/changed_jobs.h"
#include "placement/model/port_book.h"
#include "placement/model/types.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace shoal::placement {

enum class AttemptPhase : std::uint8_t { Running = 0, TimedOut = 1, Ended = 2 };

[[nodiscard]] constexpr bool valid(AttemptPhase phase) {
    return phase <= AttemptPhase::Ended;
}

// The progress of a batch's replica (placement/rules/batch.h).
struct Attempts {
    std::uint32_t failed = 0;
    AttemptPhase phase = AttemptPhase::Running;  // of the last attempt
    std::optional<WallTime> started{};           // recorded only if the batch has a timeout
    friend bool operator==(const Attempts&, const Attempts&) = default;
};

auto fields(Is<Attempts> auto& v) {
    return std::tie(v.failed, v.phase, v.started);
}

// A replica that has to stop to make room. Its token tells it from a later one with the same ID.
struct Victim {
    ContainerId id{};
    std::uint64_t token = 0;
    friend bool operator==(const Victim&, const Victim&) = default;
};

auto fields(Is<Victim> auto& v) {
    return std::tie(v.id, v.token);
}

// One promise as the journal keeps it.
struct Promise {
    SlotId slot{};
    Epoch epoch = 0;
    job::Spec spec{};
    std::uint64_t token = 0;
    std::vector<std::uint16_t> host_ports{};
    std::optional<Replaces> replaces{};
    bool draining = false;                     // published once; never returns
    StopReason reason = StopReason::Draining;  // why; valid while draining
    // The epoch of the replica that has to end on this node before this one starts; 0: none. Until
    // then the two together hold what the larger one needs.
    Epoch after = 0;
    Attempts attempts{};
    bool stop_first = false;  // the replica in `replaces`, on another node, has to stop first
    std::uint32_t post_start_passed = 0;  // hooks that have passed since the container started
    // If it is not 0, a reload has begun: the container's files may differ from those of `spec`.
    std::uint32_t reload_signal = 0;
    // The exit statuses of the companions that have ended and are not started again.
    std::map<std::string, std::int32_t> finished{};
    // It starts when these have ended. Until then, the ledger counts the room of both.
    std::vector<Victim> victims{};
    friend bool operator==(const Promise&, const Promise&) = default;

    static constexpr std::size_t kReleasedFields = 9;  // see fields_in_use()
};

auto fields(Is<Promise> auto& v) {
    return std::tie(v.slot, v.epoch, v.spec, v.token, v.host_ports, v.replaces, v.draining,
                    v.reason, v.after, v.attempts, v.stop_first, v.post_start_passed,
                    v.reload_signal, v.finished, v.victims);
}

[[nodiscard]] Bytes encode_promise(const Promise& promise);
[[nodiscard]] Result<Promise> decode_promise(ByteView bytes);

// What a spec reserves: undeclared resources count as the defaults.
[[nodiscard]] Resources reserved(const job::Spec& spec);

class Ledger {
public:
    using PortRange = PortPool;

    Ledger(Resources capacity, PortPool pool) : capacity_(capacity), ports_(pool) {}

    void restore(const Snapshot& rows);

    void set_capacity(Resources capacity) { capacity_ = capacity; }

    // Everything that keeps `count` more such replicas from fitting; empty if they fit. What
    // `instead` holds counts as free.
    [[nodiscard]] std::vector<Reason> lacking(Resources need, const std::vector<PortWish>& ports,
                                              std::uint32_t count,
                                              const Promise* instead = nullptr) const;

    // Takes the capacity now. The caller persists `row` before acting on it. Ports are given here.
    Promise& add(Promise promise);
    // The promise is over. Returns the rows that say so, also when asked again; its capacity is
    // free once they are on disk (`ended`), or a crash could bring back more than fits.
    [[nodiscard]] Batch end(const ContainerId& id);
    void ended(const ContainerId& id);
    // Forgets which epochs a deleted job had, and returns the rows to erase. Does nothing while a
    // promise of the job is left.
    [[nodiscard]] Batch forget(const std::string& job);
    // The jobs of all promises that were ever made here and are not forgotten.
    [[nodiscard]] std::set<std::string> ended_jobs() const;
    // Takes back a promise that the journal refused.
    void forget(const ContainerId& id);

    // These let the ports that the node chose give way to named ones: see port_book.h.
    void allow_port_moves(bool allowed) { ports_.allow_moves(allowed); }

    void reserve_ports(const std::string& job, const std::vector<PortWish>& wishes) {
        ports_.reserve(job, wishes);
    }

    void set_gateway(const GatewayPorts& gateway) { ports_.set_gateway(gateway); }

    [[nodiscard]] const GatewayPorts& gateway() const { return ports_.gateway(); }

    [[nodiscard]] std::set<ContainerId> displaced() const { return ports_.displaced(); }

    // Returns true if the promise has other ports now. The caller persists its row.
    bool move_ports(const ContainerId& id);

    [[nodiscard]] Row row(const Promise& promise) const;

    [[nodiscard]] Promise* find(const ContainerId& id);
    [[nodiscard]] const Promise* find(const ContainerId& id) const;

    // The promise that waits for the end of this one.
    [[nodiscard]] const Promise* successor(const ContainerId& id) const;
    [[nodiscard]] bool has_waiting(const SlotId& slot) const;

    // The victims of the promise that have not ended, and a promise that has this one as a victim.
    [[nodiscard]] std::vector<const Promise*> victims_of(const Promise& promise) const;
    [[nodiscard]] const Promise* preemptor_of(const ContainerId& id) const;

    [[nodiscard]] const std::map<ContainerId, Promise>& all() const { return promises_; }

    // These return the promises of all() that are of a job, hold a port or mount a volume, by id.
    [[nodiscard]] std::vector<const Promise*> of_job(const std::string& job) const;
    [[nodiscard]] std::vector<const Promise*> at_ports(const job::PortSpan& span) const;
    [[nodiscard]] std::vector<const Promise*> with_volume(const VolumeId& volume) const;

    // Names the jobs that got or lost a promise of all().
    [[nodiscard]] const ChangedJobs& changed_jobs() const { return changed_jobs_; }

    [[nodiscard]] Epoch highest_epoch(const SlotId& slot) const;

    [[nodiscard]] Resources capacity() const { return capacity_; }

    // Exceeds the capacity only by preempted(), if containers were found running, or if the
    // capacity was lowered since.
    [[nodiscard]] Resources used() const;
    [[nodiscard]] Resources free() const;
    // The part of used() that victims hold.
    [[nodiscard]] Resources preempted() const;

    [[nodiscard]] std::uint32_t replicas_of(const std::string& job) const;

private:
    void give_back(const Promise& promise);
    void unlist(const Promise& promise);
    [[nodiscard]] std::vector<const Promise*> among(const std::set<ContainerId>& ids) const;
    // The promise before or after this one (see Promise::after), if there is one: what both hold
    // counts once.
    [[nodiscard]] const Promise* partner(const Promise& promise) const;

    Resources capacity_;
    std::uint64_t cpu_used_ = 0;  // wider than one node's capacity: what is adopted must not wrap
    std::uint64_t memory_used_ = 0;
    std::map<ContainerId, Promise> promises_;
    std::map<ContainerId, Promise> ending_;
    std::map<SlotId, Epoch> ended_;
    // These two list promises_ and ending_.
    PortBook ports_;
    Index<VolumeId, ContainerId> by_volume_;
    ChangedJobs changed_jobs_;
};

}  // namespace shoal::placement
