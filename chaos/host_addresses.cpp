#include "chaos/host_addresses.h"

#include "node/agent/address_records.h"

#include <algorithm>
#include <utility>

namespace shoal::chaos {
namespace {

// It is small, so that hashes collide.
constexpr agent::AddressRange kVirtualRange{0x0AD0'0000, 256};
constexpr std::uint32_t kSimulatedNamesMax = 4;

// Each job stands for a project, with a name for itself and for its first slots.
agent::WantedNames wanted_names(const Machine& m) {
    agent::WantedNames out;
    for (const auto& [id, container] : m.containers) {
        auto& names = out[id.slot.job];
        const job::Spec* spec = m.agent->placement().view().spec(id.slot.job);
        if (spec == nullptr) continue;
        for (std::uint32_t i = 0; i <= std::min(spec->replicas, kSimulatedNamesMax); ++i) {
            names.insert(std::to_string(i));
        }
    }
    return out;
}

using Meanings = std::map<std::uint32_t, std::pair<std::string, std::string>>;

Meanings meanings_of(const agent::VirtualAddresses& all) {
    Meanings out;
    for (const auto& [project, addresses] : all) {
        for (const auto& [name, one] : addresses) {
            out[one.address] = {project, name};
        }
    }
    return out;
}

// Whether more nodes publish another address for the same name, which is free on this node.
bool misses_published(std::uint32_t address, const Meanings& own,
                      const agent::PublishedAddresses& published) {
    const auto& [project, name] = own.at(address);
    const auto votes = published.projects.find(project);
    if (votes == published.projects.end() || !votes->second->contains(name)) return false;
    auto counts = votes->second->at(name);
    const auto chosen = counts[address];
    return std::ranges::any_of(
        counts, [&](const auto& one) { return one.second > chosen && !own.contains(one.first); });
}

}  // namespace

void HostAddresses::update(const Machine& m, const agent::SubnetClaim& subnet, Oracles& oracles) {
    if (std::exchange(instance_, m.instance) != m.instance) {
        slots_ = {{subnet.base, 1U << (32 - subnet.prefix)}, slots_.remembered()};
        for (const auto& [id, address] : containers_) {
            if (m.containers.contains(id))
                slots_.hold(address, agent::slot_key(id.slot.job, id.slot.index));
        }
    }
    std::erase_if(containers_, [&](const auto& one) {
        if (m.containers.contains(one.first)) return false;
        slots_.release(one.second);
        vacated_[one.first.slot].insert(one.second);
        return true;
    });
    if (containers_.empty()) {  // As after a reboot, the host has no virtual addresses.
        services_.clear();
        wanted_.clear();
    }
    for (const auto& [id, address] : containers_) {
        vacated_.erase(id.slot);
    }
    for (const auto& [id, container] : m.containers) {
        if (!containers_.contains(id)) start(id, oracles);
    }
    update_services(m, oracles);
}

void HostAddresses::start(const placement::ContainerId& id, Oracles& oracles) {
    const auto key = agent::slot_key(id.slot.job, id.slot.index);
    const auto address = slots_.choose(key).value_or(0);
    if (std::ranges::any_of(containers_, [&](const auto& one) { return one.second == address; })) {
        oracles.fail("S162", to_string(id.slot) + " gets the address of a running container");
    }
    const auto vacated = vacated_.extract(id.slot);
    if (vacated && !vacated.mapped().contains(address)) {
        oracles.fail("S162", to_string(id.slot) + " does not get the address of its predecessor");
    }
    slots_.hold(address, key);
    containers_[id] = address;
}

void HostAddresses::update_services(const Machine& m, Oracles& oracles) {
    const auto wanted = wanted_names(m);
    if (wanted == wanted_) return;
    wanted_ = wanted;
    agent::PublishedAddresses published;
    agent::update_published(published, m.agent->store(), m.agent->placement().view());
    auto before = meanings_of(services_);
    std::erase_if(before, [&](const auto& one) { return !wanted.contains(one.second.first); });
    (void)agent::assign_virtual_addresses(services_, kVirtualRange, wanted, published);
    const auto after = meanings_of(services_);
    if (!std::ranges::includes(after, before)) {
        return oracles.fail("S160", m.facts.name + " changes the meaning of a virtual address");
    }
    for (const auto& [address, name] : after) {
        if (before.contains(address)) continue;
        if (!misses_published(address, after, published)) continue;
        oracles.fail("S161", m.facts.name + " ignores a published address of " + name.first);
    }
}

}  // namespace shoal::chaos
