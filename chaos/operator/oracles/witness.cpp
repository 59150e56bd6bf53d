#include "chaos/operator/oracles/witness.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

template <class Predicate>
std::optional<Host> first_host(const Side& side, Predicate is_witness) {
    const auto found = std::ranges::find_if(side, is_witness);
    return found == side.end() ? std::nullopt : std::optional{*found};
}

}  // namespace

std::optional<Host> Witnesses::of_service(const DeclaredJob& job) const {
    const auto holder = job.file.volume.empty() ? std::nullopt : world_.holder(volume_of(job.file));
    if (holder) {
        return std::ranges::contains(side_, *holder) ? with_volume(job, *holder)
                                                     : after_loss(job, *holder);
    }
    // An absent node may have been given the new volume, and the replica then waits for it
    // (docs/reference/volumes.md#when-a-volumes-node-is-unavailable).
    if (!job.file.volume.empty() && !world_.is_whole()) return std::nullopt;
    return first_host(side_, [&](Host host) { return declared_.is_open(host) && fits(job, host); });
}

// A hook runs beside the old replica, on the node of its volume
// (docs/reference/hooks.md#run-a-migration-before-a-release).
bool Witnesses::can_run_hook(const DeclaredJob& job) const {
    const auto holder = job.file.volume.empty() ? std::nullopt : world_.holder(volume_of(job.file));
    return holder ? fits(job, *holder) : of_service(job).has_value();
}

// A larger task may be ahead in the line (docs/reference/priorities.md#the-waiting-line).
std::optional<Host> Witnesses::of_task(const DeclaredJob& job) const {
    std::int64_t largest = 0;
    for (const DeclaredJob& other : declared_.jobs()) {
        if (other.file.is_batch()) largest = std::max(largest, other.most_cpus());
    }
    return first_host(side_, [&](Host host) {
        return declared_.is_open(host) && may_run_on(world_, job, host) &&
               room_for(world_, declared_, job, host, {}) >= largest;
    });
}

bool Witnesses::can_replace(const DeclaredJob& job, const Replica& replica) const {
    const auto growth = job.wanted.version.cpus - cpus_of(*replica.container);
    const auto room = room_for(world_, declared_, job, replica.host, {may_preempt(job), true});
    return growth <= 0 || room - kept_for_others(job, replica.host) >= growth;
}

std::optional<Host> Witnesses::with_volume(const DeclaredJob& job, Host holder) const {
    const Move* move = world_.active_move(volume_of(job.file));
    if (move != nullptr && move->phase == placement::GroupPhase::Transferred) {
        // If the target is lost now, the replica waits (docs/reference/standbys.md#move-a-volume).
        if (!std::ranges::contains(side_, move->to)) return std::nullopt;
        holder = move->to;
    }
    if (may_be_isolated(job)) return std::nullopt;
    if (!world_.departure(holder) && fits(job, holder)) return holder;
    // Only such a service moves by itself (docs/reference/maintenance.md#automatic-rebalancing).
    if (!job.file.takes_over() || !world_.sequence().rebalances || world_.rounds_fail())
        return std::nullopt;
    return first_host(side_,
                      [&](Host host) { return declared_.is_open(host) && fits(job, host, {}); });
}

// A holder that has started must first rule out a takeover, and may not know that nodes have left
// (docs/reference/volumes.md#when-a-volumes-directory-is-missing).
bool Witnesses::may_be_isolated(const DeclaredJob& job) const {
    const auto members = world_.members().size();
    const auto holder = world_.holder(volume_of(job.file));
    const auto has_restarted = holder && world_.machine(*holder).instance > 1;
    return has_restarted && 2 * side_.size() <= members &&
           (world_.sequence().nodes.size() == 2 ? job.file.standby == Standby::Unwitnessed
                                                : job.file.takes_over());
}

std::optional<Host> Witnesses::after_loss(const DeclaredJob& job, Host holder) const {
    for (const Round& round : world_.standbys(volume_of(job.file))) {
        // Any standby takes over from a forgotten node (docs/reference/standbys.md#take-over).
        const bool may_take_over = world_.machine(holder).lost || takes_over(job, round);
        if (may_take_over && std::ranges::contains(side_, round.host) &&
            declared_.is_open(round.host) && fits(job, round.host))
            return round.host;
    }
    return std::nullopt;
}

// These are the conditions of docs/reference/standbys.md#automatic-takeover.
bool Witnesses::takes_over(const DeclaredJob& job, const Round& round) const {
    constexpr Duration kFreshEnough = 4min;  // `max_loss`, less the time to notice the loss
    constexpr Duration kRebootTime = 10min;
    const Outage* absence = world_.absence(round.source);
    if (absence == nullptr || !job.file.takes_over()) return false;
    const auto members = world_.members().size();
    // The time in which the standby has not reached most nodes counts towards the copy's age.
    const auto steady = std::ranges::count_if(
        side_, [&](Host host) { return world_.machine(host).steady_since <= round.began; });
    const bool is_confirmed = members == 2 ? job.file.standby == Standby::Unwitnessed
                                           : std::cmp_greater(2 * steady, members);
    return is_confirmed && absence->began - round.began <= kFreshEnough &&
           world_.machine(round.host).instance == round.instance &&
           !world_.was_cut_since(round.began) &&
           (!absence->was_announced || world_.now() >= absence->began + kRebootTime);
}

// A replica that may still run gets no room for a second one
// (docs/reference/priorities.md#network-partitions-and-two-nodes).
bool Witnesses::may_preempt(const DeclaredJob& job) const {
    const auto is_here = [&](const Replica& replica) {
        return std::ranges::contains(side_, replica.host);
    };
    return side_.size() == world_.members().size() ||
           std::ranges::none_of(world_.replicas(job.file.name), is_here);
}

bool Witnesses::is_coming(const DeclaredJob& job, Host host) const {
    if (job.file.volume.empty()) return false;
    const Move* move = world_.active_move(volume_of(job.file));
    const auto may_take_over = [&](const Round& round) {
        return round.host == host && job.file.takes_over() &&
               !std::ranges::contains(side_, round.source);
    };
    return (move != nullptr && move->to == host) ||
           std::ranges::any_of(world_.standbys(volume_of(job.file)), may_take_over);
}

// It has its room, and waits to hear whether a standby has taken over
// (docs/reference/volumes.md#when-a-volumes-directory-is-missing).
bool Witnesses::is_isolated_on(const DeclaredJob& job, Host host) const {
    return job.file.takes_over() && 2 * side_.size() <= world_.members().size() &&
           world_.machine(host).instance > 1 &&
           world_.files(host).volumes.contains(volume_of(job.file)) &&
           !std::ranges::contains(world_.replicas(job.file.name), host, &Replica::host);
}

// A node keeps room for replicas that wait behind its tasks
// (docs/reference/priorities.md#the-waiting-line), and for those whose volumes are coming
// (docs/reference/priorities.md#room-follows-the-volume).
std::int64_t Witnesses::kept_for_others(const DeclaredJob& job, Host host) const {
    std::int64_t endless = 0;
    for (const auto& [id, container] : world_.machine(host).containers) {
        const Service& other = declared_.job(id.slot.job).file;
        if (other.is_batch() && other.task_seconds == 0) endless += cpus_of(container);
    }
    std::int64_t out = 0;
    for (const DeclaredJob& other : declared_.jobs()) {
        if (&other == &job || other.file.priority < job.file.priority ||
            !may_run_on(world_, other, host))
            continue;
        if (is_coming(other, host) || is_isolated_on(other, host)) {
            out += other.most_cpus();
        } else if (other.file.is_batch() ? other.file.priority > job.file.priority : endless != 0) {
            const auto missing = missing_slots(world_, other, side_, other.most_replicas());
            out += other.most_cpus() * std::ssize(missing);
        }
    }
    return out;
}

bool Witnesses::fits(const DeclaredJob& job, Host host, Reclaim reclaim) const {
    if (!may_run_on(world_, job, host)) return false;
    auto room = room_for(world_, declared_, job, host, reclaim) - kept_for_others(job, host);
    const auto usurpers = usurpers_.find(job.file.name);
    for (const auto& [id, container] : world_.machine(host).containers) {
        if (usurpers != usurpers_.end() && usurpers->second.contains({host, id}))
            room += cpus_of(container);
    }
    return room >= job.most_cpus();
}

bool Witnesses::has_free_room(const DeclaredJob& job, Host host) const {
    const auto holder = job.file.volume.empty() ? std::nullopt : world_.holder(volume_of(job.file));
    return (holder ? holder == host : declared_.is_open(host)) && fits(job, host, {});
}

bool Witnesses::fits(const DeclaredJob& job, Host host) const {
    return fits(job, host, {.lower_priorities = may_preempt(job), .ending_tasks = true});
}

}  // namespace shoal::chaos::ops
