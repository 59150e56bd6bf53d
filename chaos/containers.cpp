// Invariants of containers that start, run and stop: S6, S7, S9, S19, S26, S40, S41 and S43.
#include "chaos/oracles.h"
#include "chaos/ports.h"
#include "node/agent/node_settings.h"
#include "placement/rules/copy_queries.h"
#include "placement/rules/run_rules.h"
#include "placement/rules/slots.h"
#include "placement/rules/upkeep.h"

#include <algorithm>

namespace shoal::chaos {

using placement::ContainerId;

namespace {

// Whether a volume of the replica is being moved, or is held by another node that is present.
bool is_volume_taken(const placement::View& view, const placement::Promise& promise) {
    const auto is_elsewhere = [&](const job::VolumeId& id) {
        const NodeId holder = view.holder(id).value_or(view.self);
        return holder != view.self && view.is_present(holder);
    };
    const auto index = promise.slot.index;
    return placement::mounts_locked_volume(view, promise.spec, index) ||
           std::ranges::any_of(job::volumes_of(promise.spec.container.mounts, index), is_elsewhere);
}

// An agent that has restarted measures by its wall clock, which it reads twice a second.
bool has_timed_out(const Machine& m, const ContainerId& id, Instant now) {
    const auto* promise = m.agent->placement().ledger().find(id);
    const auto found = m.containers.find(id);
    if (promise == nullptr || found == m.containers.end()) return true;
    const std::chrono::milliseconds timeout{promise->spec.batch.timeout_ms};
    return timeout.count() != 0 && now + std::chrono::seconds{1} >= found->second.up_at + timeout;
}

// The replica runs an earlier version of a job that is a batch now.
bool is_outdated_in_batch(const Machine& m, const ContainerId& id) {
    const auto* promise = m.agent->placement().ledger().find(id);
    const auto* spec = m.agent->placement().view().spec(id.slot.job);
    return promise != nullptr && spec != nullptr && job::is_batch(*spec) &&
           (promise->spec.template_gen != spec->template_gen ||
            promise->spec.template_hash != spec->template_hash);
}

// The main container of the pod has ended for good, and the others follow it.
bool is_rest_of_pod(const Machine& m, const agent::StopContainer& stop) {
    const auto* promise = m.agent->placement().ledger().find(replica_id(stop.id));
    return stop.reason == placement::StopReason::RunEnded && promise != nullptr &&
           !promise->spec.container.containers.empty() &&
           !m.containers.contains(replica_id(stop.id));
}

// The replica still waits for its predecessor, or is unproven on a drained node.
bool has_never_served(const Machine& m, const ContainerId& id) {
    const auto& view = m.agent->placement().view();
    const auto* promise = m.agent->placement().ledger().find(id);
    if (promise == nullptr) return false;
    const bool may_wait = promise->after != 0 || job::is_hook(promise->spec);
    return (may_wait && !m.containers.contains(id)) ||
           (placement::is_being_drained(view, m.id) &&
            placement::is_after_last_good(view, id.slot.job, promise->spec.template_gen));
}

// Whether the node has promised another job a volume that the replica's own job no longer writes
// to.
bool leaves_volume_to_another_job(const Machine& m, const ContainerId& id) {
    const auto& ledger = m.agent->placement().ledger();
    const auto* promise = ledger.find(replica_id(id));
    const auto* spec = m.agent->placement().view().spec(id.slot.job);
    if (promise == nullptr || spec == nullptr) return false;
    for (const auto& volume : job::volumes_of(promise->spec.container.mounts, id.slot.index)) {
        const auto writes = [&](const job::Mount& mount) {
            return mount.source == volume.name && !mount.read_only;
        };
        if (std::ranges::any_of(spec->container.mounts, writes)) continue;
        for (const auto* other : ledger.with_volume(volume)) {
            if (other->slot.job != id.slot.job) return true;
        }
    }
    return false;
}

}  // namespace

// S40: a container reaches no further than somebody on the node let its job. S41: no node takes a
// job whose device it does not have.
//
// S6: nothing starts without a promise on disk. S7: a new start is of a higher epoch than every
// earlier one of the slot; starting one's own claim again keeps its epoch.
void Oracles::effect(const Machine& m, const agent::StartContainer& e) {
    check_not_over(m, e.id);
    check_known(m, e.id);
    const auto key = placement::claim_key(e.id.slot, e.id.epoch);
    if (!m.disk.holds(Table::Ledger, "promise/" + key)) {
        fail("S6", m.facts.name + " starts " + key + " without a ledger entry on disk");
    }
    for (const auto& id : job::volumes_of(e.container.mounts, e.id.slot.index)) {
        if (m.agent->placement().volumes().find(id) != nullptr) continue;
        fail("S19", m.facts.name + " starts " + key + " without a record of " + to_string(id));
    }
    const auto* permit = m.agent->placement().view().permits.find(e.id.slot.job, m.id);
    for (const auto& reach : job::reach_of(e.container.process)) {
        const bool may = permit != nullptr && std::find(permit->reach.begin(), permit->reach.end(),
                                                        reach) != permit->reach.end();
        if (!may && !m.facts.privileged) fail("S40", m.facts.name + " gives " + key + " " + reach);
    }
    for (const auto& device : e.container.process.devices) {
        const auto& all = m.devices.names;
        if (std::find(all.begin(), all.end(), device) != all.end()) continue;
        fail("S41", m.facts.name + " starts " + key + " and has no " + device);
    }
    if (const auto rival = rival_for_ports(m, e.id, e.container)) {
        fail("S43", m.facts.name + " starts " + key + " on a port of " + to_string(rival->slot));
    }
    if (const auto holder = holder_of_chosen_port(m, e.container)) {
        fail("S43", m.facts.name + " starts " + key + " on a port that it chose for " +
                        to_string(holder->slot));
    }
    auto& started = disk_of(m).started[e.id.slot];
    if (!started.empty() && !started.contains(e.id.epoch) && e.id.epoch < *started.rbegin()) {
        fail("S7",
             m.facts.name + " starts " + key + " after epoch " + std::to_string(*started.rbegin()));
    }
    started.insert(e.id.epoch);
    disk_of(m).unrecorded[e.id] = m.instance;
}

// S9: a container stops only on evidence, and the evidence is true in the node's own view when the
// stop is first asked for. Asked again (no answer came, or the agent restarted), it stays decided.
void Oracles::effect(const Machine& m, const agent::StopContainer& e) {
    using placement::StopReason;
    if (e.reason == StopReason::Unhealthy) {
        // Not the end of the promise: what follows for the same id is judged again.
        const auto found = m.containers.find(e.id);
        if (found != m.containers.end() && !found->second.sick) {
            fail("S9", m.facts.name + " restarts " + placement::claim_key(e.id.slot, e.id.epoch) +
                           " as unhealthy, which passes its check");
        }
        return;
    }
    if (e.reason == StopReason::TimedOut) {
        if (!has_timed_out(m, e.id, cluster_.now())) {
            fail("S9", m.facts.name + " stops " + to_string(e.id.slot) + " before its timeout");
        }
        return;
    }
    if (!disk_of(m).stopped.insert(replica_id(e.id)).second || is_rest_of_pod(m, e)) return;
    const auto& view = m.agent->placement().view();
    const auto job = view.jobs.find(e.id.slot.job);
    const bool known = job != view.jobs.end();
    const bool deleted = known && !job->second.spec;
    bool good = false;
    switch (e.reason) {
        case StopReason::JobDeleted:
            good = deleted;
            break;
        case StopReason::ScaledDown:
            good = deleted ||
                   (known && !placement::may_have(*job->second.spec, e.id.slot.index, m.id));
            break;
        case StopReason::Expired:
            good = deleted || (known && view.is_expired(*job->second.spec));
            break;
        case StopReason::ConstraintBroken:
            good = known && !deleted && job->second.spec->global &&
                   !placement::is_meant(view, *job->second.spec, m.id, m.facts);
            break;
        case StopReason::Superseded:
        case StopReason::LostToWinner:
            good = e.reason == StopReason::Superseded && is_outdated_in_batch(m, e.id);
            for (const auto& held : view.claims_of(e.id.slot)) {
                const bool other = held.node != m.id || held.claim.epoch != e.id.epoch;
                const bool done = e.reason == StopReason::Superseded &&
                                  held.claim.state == placement::ClaimState::Complete;
                const bool healthy = held.claim.state == placement::ClaimState::Healthy;
                good = good || (other && (healthy || done));
            }
            break;
        case StopReason::Draining:
            good = m.leaving;
            break;
        case StopReason::Replaced:
            good = m.agent->placement().ledger().successor(e.id) != nullptr ||
                   leaves_volume_to_another_job(m, e.id);
            for (const auto& held : view.claims_of(e.id.slot)) {
                good = good || (held.claim.waits_for_stop &&
                                placement::has_moved(held.claim.replaces, m.id, e.id.epoch));
            }
            break;
        case StopReason::DrainDeadline:
            good = agent::read_settings(m.agent->store(), m.id).mode.deadline.has_value();
            break;
        case StopReason::Cancelled: {
            const auto& release = view.release(e.id.slot.job);
            const auto* promise = m.agent->placement().ledger().find(e.id);
            good = release.phase == placement::ReleasePhase::Failed || release.is_going_back() ||
                   has_never_served(m, e.id) ||
                   (promise != nullptr && (promise->stop_first || promise->spec.hold.canary != 0));
            break;
        }
        case StopReason::RunEnded: {
            const auto* promise = m.agent->placement().ledger().find(e.id);
            good = deleted || (known && promise != nullptr &&
                               placement::has_run_ended(*job->second.spec, promise->spec));
            break;
        }
        case StopReason::VolumeMoved: {
            const auto* promise = m.agent->placement().ledger().find(e.id);
            good = promise != nullptr && is_volume_taken(view, *promise);
            break;
        }
        case StopReason::Preempted:
            good = disk_of(m).preemptions.is_victim(m, replica_id(e.id));
            break;
        case StopReason::Restarted:
        case StopReason::NoLedgerEntry:
        case StopReason::Unhealthy:
        case StopReason::TimedOut:
            break;  // Nothing in this version stops for these.
    }
    if (!good) {
        fail("S9", m.facts.name + " stops " + placement::claim_key(e.id.slot, e.id.epoch) + ": " +
                       std::string{to_string(e.reason)} + ", which is not so in its view");
    }
}

void Oracles::container_runs(Instant /*now*/, const Machine& m, const ContainerId& id) {
    // S19 again: no two replicas of one slot have their hands on one volume.
    for (const auto& [other, container] : m.containers) {
        if (other.slot != id.slot || other.epoch == id.epoch) continue;
        for (const auto& volume : m.containers.at(id).volumes) {
            const auto& theirs = container.volumes;
            if (std::find(theirs.begin(), theirs.end(), volume) == theirs.end()) continue;
            fail("S19", m.facts.name + " runs " + placement::claim_key(id.slot, id.epoch) +
                            " on volume " + to_string(volume) + " beside epoch " +
                            std::to_string(other.epoch));
        }
    }
    have_run_.insert(id.slot);
    if (!job::asks(m.containers.at(id).check)) have_been_well_.insert(id.slot);
    // S1 again, by what really runs.
    job::Resources sum;
    for (const auto& [other, container] : m.containers) {
        sum.cpu_milli += container.need.cpu_milli;
        sum.memory_bytes += container.need.memory_bytes;
    }
    if (sum.cpu_milli > m.facts.capacity.cpu_milli ||
        sum.memory_bytes > m.facts.capacity.memory_bytes) {
        fail("S1", m.facts.name + " runs more than it can with " +
                       placement::claim_key(id.slot, id.epoch));
    }
}

}  // namespace shoal::chaos
