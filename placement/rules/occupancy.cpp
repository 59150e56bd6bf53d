#include "placement/rules/occupancy.h"

#include "node/job/port_range.h"
#include "placement/model/ledger.h"
#include "placement/rules/cordon.h"
#include "placement/rules/slots.h"

#include <algorithm>

namespace shoal::placement {

Occupancy::Occupancy(const View& view) : view_(view) {
    for (const auto& [slot, claims] : view.claims) {
        for (const auto& [owner, claim] : claims) {
            if (is_live(claim.state)) add(owner.first, slot.job, claim.need);
        }
    }
}

void Occupancy::add(const NodeId& node, const std::string& job, Resources need) {
    Usage& usage = nodes_[node];
    usage.cpu_milli += need.cpu_milli;
    usage.memory_bytes += need.memory_bytes;
    ++usage.jobs[job];
}

void Occupancy::remove(const NodeId& node, const std::string& job, Resources need) {
    Usage& usage = nodes_[node];
    usage.cpu_milli -= need.cpu_milli;
    usage.memory_bytes -= need.memory_bytes;
    if (--usage.jobs[job] == 0) usage.jobs.erase(job);
}

const Occupancy::Usage& Occupancy::usage_of(const NodeId& node) const {
    static const Usage kUnused{};
    const auto found = nodes_.find(node);
    return found == nodes_.end() ? kUnused : found->second;
}

std::uint32_t Occupancy::replicas(const NodeId& node, const std::string& job) const {
    const auto& jobs = usage_of(node).jobs;
    const auto found = jobs.find(job);
    return found == jobs.end() ? 0 : found->second;
}

std::uint64_t Occupancy::load(const NodeId& node, Resources more) const {
    const auto share = [](std::uint64_t used, std::uint64_t all) {
        return used * 1'000'000 / std::max<std::uint64_t>(all, 1);
    };
    const Usage& usage = usage_of(node);
    const Resources& capacity = view_.facts.at(node).capacity;
    // Memory counts in KiB, so that the product cannot overflow.
    return std::max(
        share(usage.cpu_milli + more.cpu_milli, capacity.cpu_milli),
        share((usage.memory_bytes + more.memory_bytes) >> 10U, capacity.memory_bytes >> 10U));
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

std::string Occupancy::obstacle(const NodeId& node, const job::Spec& spec) const {
    return objection(node, spec).value_or(Reason{}).detail;
}

std::optional<Reason> Occupancy::objection(const NodeId& node, const job::Spec& spec) const {
    const NodeFacts& facts = view_.facts.at(node);
    if (!facts.availability.is_open()) return Reason{Filter::Draining, 0, 0, closed_reason(facts)};
    if (const auto reasons = unfit_by_facts(view_, node, spec); !reasons.empty()) {
        return reasons.front();
    }
    if (spec.per_node_max != 0 && replicas(node, spec.name) >= spec.per_node_max) {
        return Reason{Filter::PerNodeMax, 0, 0, "has the maximum number of replicas"};
    }
    const Usage& usage = usage_of(node);
    const Resources need = reserved(spec);
    if (usage.cpu_milli + need.cpu_milli > facts.capacity.cpu_milli)
        return Reason{Filter::Cpu, 0, 0, "has too few free CPUs"};
    if (usage.memory_bytes + need.memory_bytes > facts.capacity.memory_bytes) {
        return Reason{Filter::Memory, 0, 0, "has too little free memory"};
    }
    for (const PortWish& wish : spec.container.ports) {
        if (is_port_taken(usage, spec, wish)) {
            return Reason{Filter::Port, 0, 0,
                          "already uses port " + std::to_string(wish.host_port)};
        }
    }
    return std::nullopt;
}

}  // namespace shoal::placement
