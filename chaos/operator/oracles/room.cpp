#include "chaos/operator/oracles/room.h"

#include <algorithm>

namespace shoal::chaos::ops {
namespace {

// A program that keeps crashing has no container most of the time, but keeps its room.
std::int64_t reserved_without_container(const World& world, const DeclaredJob& other, Host host) {
    if (!may_run_on(world, other, host)) return 0;
    const auto holder =
        other.file.volume.empty() ? std::nullopt : world.holder(volume_of(other.file));
    return holder.value_or(host) == host ? other.most_cpus() * other.most_replicas() : 0;
}

}  // namespace

bool may_run_on(const World& world, const DeclaredJob& job, Host host) {
    return job.file.node.empty() || job.file.node == world.name(host);
}

std::int64_t room_for(const World& world, const Declared& declared, const DeclaredJob& job,
                      Host host, Reclaim reclaim) {
    const auto yields = [&](const DeclaredJob& other) {
        return reclaim.lower_priorities && other.file.priority < job.file.priority;
    };
    std::int64_t out = world.sequence().nodes.at(host).cpus;
    for (const auto& [id, container] : world.machine(host).containers) {
        const DeclaredJob& other = declared.job(id.slot.job);
        // The next task of a higher priority gets the room of the one that ends.
        const bool ends = other.file.task_seconds != 0 && other.file.priority <= job.file.priority;
        // A hook is never a victim (docs/reference/priorities.md#preemption).
        const bool is_available = is_hook(id.slot.job)
                                      ? reclaim.ending_tasks
                                      : yields(other) || (reclaim.ending_tasks && ends);
        if (!is_available) out -= cpus_of(container);
    }
    for (const DeclaredJob& other : declared.jobs()) {
        if (declared.is_broken(other) && !yields(other))
            out -= reserved_without_container(world, other, host);
    }
    return out;
}

std::vector<std::uint32_t> missing_slots(const World& world, const DeclaredJob& job,
                                         const Side& side, std::uint32_t wanted) {
    std::vector<std::uint32_t> out;
    for (std::uint32_t index = 0; index < wanted; ++index) {
        if (!job.completed.contains(index)) out.push_back(index);
    }
    if (out.empty()) return out;
    for (const Replica& replica : world.replicas(job.file.name)) {
        if (std::ranges::contains(side, replica.host)) std::erase(out, replica.slot.index);
    }
    return out;
}

}  // namespace shoal::chaos::ops
