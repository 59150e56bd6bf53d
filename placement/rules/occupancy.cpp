#include "placement/rules/occupancy.h"

#include "node/job/port_range.h"
#include "placement/model/ledger.h"
#include "placement/model/room.h"
#include "placement/rules/cordon.h"
#include "placement/rules/room/precedence.h"
#include "placement/rules/slots.h"

#include <algorithm>
#include <numeric>

namespace shoal::placement {
namespace {

std::uint64_t millionths_of(Resources used, Resources capacity) {
    const auto share = [](std::uint64_t part, std::uint64_t all) {
        return part * kFullLoad / std::max<std::uint64_t>(all, 1);
    };
    // Memory counts in KiB, so that the product cannot overflow.
    return std::max(share(used.cpu_milli, capacity.cpu_milli),
                    share(used.memory_bytes >> 10U, capacity.memory_bytes >> 10U));
}

}  // namespace

Occupancy::Occupancy(const View& view) : view_(view) {
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state)) add(owner.first, slot.job, claim.need);
        }
    }
}

void Occupancy::add(const NodeId& node, const std::string& job, Resources need) {
    Usage& usage = nodes_[node];
    usage.reserved = sum_of(usage.reserved, need);
    usage.jobs[job].push_back(need);
}

void Occupancy::remove(const NodeId& node, const std::string& job, Resources need) {
    Usage& usage = nodes_[node];
    usage.reserved = reduced_by(usage.reserved, need);
    auto& replicas = usage.jobs[job];
    if (replicas.size() <= 1) {
        usage.jobs.erase(job);
        return;
    }
    // During an update, the replicas of a job differ in their needs.
    const auto same = std::ranges::find(replicas, need);
    replicas.erase(same == replicas.end() ? replicas.begin() : same);
}

void Occupancy::vacate(const std::string& job) {
    for (auto& [node, usage] : nodes_) {
        const auto removed = usage.jobs.extract(job);
        if (removed.empty()) continue;
        for (const Resources& need : removed.mapped()) {
            usage.reserved = reduced_by(usage.reserved, need);
        }
    }
}

void Occupancy::take(const RoomFound& room, const job::Spec& spec) {
    for (const Occupant& victim : room.victims) {
        remove(room.node, victim.id.slot.job, victim.need);
    }
    add(room.node, spec.name, reserved(spec));
}

const Occupancy::Usage& Occupancy::usage_of(const NodeId& node) const {
    static const Usage kUnused{};
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? kUnused : found->second;
}

std::uint32_t Occupancy::replicas(const NodeId& node, const std::string& job) const {
    const auto& jobs = usage_of(node).jobs;
    const auto found = jobs.find(job);
    return found == jobs.end() ? 0 : static_cast<std::uint32_t>(found->second.size());
}

std::uint64_t Occupancy::load(const NodeId& node, Resources more) const {
    return millionths_of(sum_of(usage_of(node).reserved, more), view_.facts.at(node).capacity);
}

std::uint64_t Occupancy::lasting_load(const NodeId& node, Resources more) const {
    return millionths_of(sum_of(lasting(node), more), view_.facts.at(node).capacity);
}

bool Occupancy::is_task(const std::string& job) const {
    const job::Spec* spec = view_.spec(job);
    return spec != nullptr && work_class(*spec) == WorkClass::Batch;
}

// What the node's replicas reserve, except batch tasks.
Resources Occupancy::lasting(const NodeId& node) const {
    Resources out;
    for (const auto& [name, replicas] : usage_of(node).jobs) {
        if (!is_task(name)) out = std::accumulate(replicas.begin(), replicas.end(), out, sum_of);
    }
    return out;
}

bool Occupancy::is_port_taken(const Usage& usage, const job::Spec& spec,
                              const PortWish& wish) const {
    if (!job::names_host_port(wish)) return false;
    const auto collides = [&](const PortWish& other) {
        return job::want_same_host_port(wish, other);
    };
    return std::any_of(usage.jobs.begin(), usage.jobs.end(), [&](const auto& item) {
        const job::Spec* other = view_.spec(item.first);
        if (other == nullptr || (wish.shared && item.first == spec.name)) return false;
        return std::any_of(other->container.ports.begin(), other->container.ports.end(), collides);
    });
}

// What the node lacks for one more replica of the job.
Resources Occupancy::lack(const NodeId& node, const job::Spec& spec, Headroom room) const {
    const Usage& usage = usage_of(node);
    Resources out =
        reduced_by(sum_of(usage.reserved, reserved(spec)), view_.facts.at(node).capacity);
    for (const auto& [name, replicas] : usage.jobs) {
        if (room == Headroom::Free || out == Resources{}) break;
        const bool ends = room == Headroom::Eventual && is_task(name);
        if (!ends && !may_preempt(view_, spec, Preemption::Any, name)) continue;
        for (const Resources& need : replicas) {
            out = reduced_by(out, need);
        }
    }
    return out;
}

VictimChoice Occupancy::victims(const NodeId& node, const job::Spec& spec, Preemption scope) const {
    return victims_for(node, spec, scope, Headroom::Preemptible);
}

// With Headroom::Eventual, the node's batch tasks count as ended.
VictimChoice Occupancy::victims_for(const NodeId& node, const job::Spec& spec, Preemption scope,
                                    Headroom room) const {
    std::vector<Occupant> occupants;
    Resources missing = lack(node, spec, Headroom::Free);
    for (const auto& [name, replicas] : usage_of(node).jobs) {
        const bool has_ended = room == Headroom::Eventual && is_task(name);
        for (const Resources& need : replicas) {
            if (has_ended) {
                missing = reduced_by(missing, need);
            } else {
                occupants.push_back({.id = {.slot = {.job = name}}, .need = need});
            }
        }
    }
    return choose_victims(view_, spec, scope, std::move(occupants), missing);
}

std::optional<RoomFound> Occupancy::least_harmful(const std::vector<NodeId>& nodes,
                                                  const job::Spec& spec, Preemption scope,
                                                  Headroom room) const {
    std::optional<RoomFound> out;
    Harm least;
    for (const NodeId& node : nodes) {
        VictimChoice choice = victims_for(node, spec, scope, room);
        const bool is_worse = out && least <= choice.harm;
        if (choice.victims.empty() || is_worse || objection(node, spec, room)) continue;
        least = choice.harm;
        out = RoomFound{node, std::move(choice.victims)};
    }
    return out;
}

std::optional<RoomFound> Occupancy::find_room(const std::vector<NodeId>& nodes,
                                              const job::Spec& spec, Preemption scope) const {
    const auto free =
        std::ranges::find_if(nodes, [&](const NodeId& node) { return !objection(node, spec); });
    if (free != nodes.end()) return RoomFound{*free};
    auto out = least_harmful(nodes, spec, scope, Headroom::Preemptible);
    if (out || work_class(spec) == WorkClass::Batch) return out;
    const auto later = std::ranges::find_if(
        nodes, [&](const NodeId& node) { return fits_after_tasks(node, spec); });
    out = later == nodes.end() ? least_harmful(nodes, spec, scope, Headroom::Eventual)
                               : std::optional{RoomFound{*later}};
    if (!out) return out;
    for (const auto& [name, replicas] : usage_of(out->node).jobs) {
        if (is_task(name)) out->awaited.insert(name);
    }
    return out;
}

std::string Occupancy::obstacle(const NodeId& node, const job::Spec& spec, Headroom room) const {
    return objection(node, spec, room).value_or(Reason{}).detail;
}

std::optional<Reason> Occupancy::objection(const NodeId& node, const job::Spec& spec,
                                           Headroom room) const {
    const NodeFacts& facts = view_.facts.at(node);
    if (!facts.availability.is_open()) return Reason{Filter::Draining, 0, 0, closed_reason(facts)};
    if (const auto reasons = unfit_by_facts(view_, node, spec); !reasons.empty()) {
        return reasons.front();
    }
    if (spec.per_node_max != 0 && replicas(node, spec.name) >= spec.per_node_max) {
        return Reason{Filter::PerNodeMax, 0, 0, "has the maximum number of replicas"};
    }
    const Resources missing = lack(node, spec, room);
    if (missing.cpu_milli != 0) return Reason{Filter::Cpu, 0, 0, "has too few free CPUs"};
    if (missing.memory_bytes != 0)
        return Reason{Filter::Memory, 0, 0, "has too little free memory"};
    for (const PortWish& wish : spec.container.ports) {
        if (is_port_taken(usage_of(node), spec, wish)) {
            return Reason{Filter::Port, 0, 0,
                          "already uses port " + std::to_string(wish.host_port)};
        }
    }
    return std::nullopt;
}

bool Occupancy::fits_after_tasks(const NodeId& node, const job::Spec& spec) const {
    return !objection(node, spec, Headroom::Eventual) &&
           fits_into(sum_of(lasting(node), reserved(spec)), view_.facts.at(node).capacity);
}

bool Occupancy::keeps_preferences(const job::Spec& spec, const NodeId& from,
                                  const NodeId& to) const {
    for (const auto& attribute : spec.spread) {
        const auto value_at = [&](const NodeId& node) {
            return attribute_of(attribute, view_.facts.at(node)).value_or("");
        };
        if (value_at(from) == value_at(to)) continue;
        std::map<std::string, std::uint32_t> counts;
        for (const auto& [node, facts] : view_.facts) {
            if (!view_.is_present(node)) continue;
            counts[value_at(node)] += replicas(node, spec.name);
        }
        const auto arrives = counts[value_at(to)] + 1;
        if (arrives != counts[value_at(from)]) return arrives < counts[value_at(from)];
    }
    return true;
}

std::vector<NodeId> nodes_with_facts(const View& view, const std::optional<NodeId>& only) {
    std::vector<NodeId> out;
    for (const auto& [node, facts] : view.facts) {
        if (only.value_or(node) == node && view.is_present(node)) out.push_back(node);
    }
    return out;
}

}  // namespace shoal::placement
