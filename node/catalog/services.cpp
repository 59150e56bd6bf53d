#include "node/catalog/services.h"

#include "node/catalog/binding.h"
#include "placement/rules/canary.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <iterator>
#include <numeric>
#include <utility>

namespace shoal::catalog {
namespace {

// One for each port of the container; the published one where there are two. A large range is
// represented by its first port.
std::vector<Door> doors_of(const job::Spec& spec, const placement::Claim& claim) {
    std::map<job::PlainPort, Door> out;
    const auto& open = claim.host_ports;
    for (const auto& served : single_served_ports(claim)) {
        const auto port = served.port;
        const auto at = served.host_port;
        const bool published = publishes(claim, at);
        auto& door = out[port];
        if (door.at == 0 || published) door = {port, at, published};
    }
    // A job without siblings serves none of them, and may publish some.
    std::size_t next = 0;
    for (const auto& wish : spec.container.ports) {
        if (wish.reach != job::PortReach::Published || next == open.size()) continue;
        const auto at = open[next++];
        if (at == 0 || !job::is_any_address(wish.host_ip)) continue;
        const auto count = is_large_range(wish) ? 1 : port_count(wish);
        for (std::uint32_t offset = 0; offset < count; ++offset) {
            const job::PlainPort port{static_cast<std::uint16_t>(wish.container_port + offset),
                                      wish.protocol};
            out[port] = {port, static_cast<std::uint16_t>(at + offset), true};
        }
    }
    std::vector<Door> doors;
    for (const auto& [port, door] : out) {
        if (door.port.number != 0) doors.push_back(door);
    }
    return doors;
}

void describe_node(const Sources& sources, const NodeId& node, Instance& out) {
    out.node = node;
    out.node_name = sources.view.name_of(node);
    const auto facts = sources.view.facts.find(node);
    if (facts != sources.view.facts.end()) out.zone = facts->second.zone;
}

// A container keeps serving while its agent restarts, and callers would avoid it for much longer.
Trust trust_in_lease(const placement::View& view, const Lease& lease) {
    const auto peer = view.peers.find(lease.node);
    const bool restarts = peer != view.peers.end() && peer->second.announced &&
                          peer->second.standing == Standing::AgentDown;
    return restarts && lease.what.binding ? Trust::Full : trust_in(view, lease.node);
}

Registration as_listed(Registration what) {
    if (what.has_unhealthy_replica()) {
        const auto checks = what.checks();
        what.set_checks(checks, {checks.size(), {Health::Critical, "its replica is unhealthy"}});
    }
    return what;
}

// Clients tell instances apart by their IDs. Only Eureka's look at nothing else.
void separate_ids(std::vector<Instance>& instances) {
    const auto is_bound = [](const Instance& one) { return one.registration->binding.has_value(); };
    if (std::ranges::none_of(instances, is_bound)) return;
    std::map<std::pair<std::string, NodeId>, Instance*> owners;
    for (Instance& instance : instances) {
        const Registration& what = *instance.registration;
        const auto [owner, is_new] = owners.try_emplace(
            {instance.slot, what.eureka.empty() ? instance.node : NodeId{}}, &instance);
        if (is_new) continue;
        Instance* later = &instance;
        if (is_listed_first(what, *owner->second->registration)) std::swap(later, owner->second);
        if (is_bound(*later)) later->slot = later->registration->id;
    }
}

std::vector<Instance> instances_of(const Sources& sources,
                                   const std::vector<const Lease*>& leases) {
    auto needed = Trust::None;
    for (const Lease* lease : leases) {
        if (!lease->what.is_well() || lease->what.has_unhealthy_replica()) continue;
        needed = std::min(needed, trust_in_lease(sources.view, *lease));
    }
    std::vector<Instance> out;
    for (const Lease* lease : leases) {
        const auto far = sources.unreached.find(lease->node);
        if (far != sources.unreached.end() && lease->what.binding &&
            lease->what.address != far->second)
            continue;
        const Shared<Registration> listed = as_listed(lease->what);
        const Registration& what = *listed;
        Instance instance{
            .slot = what.client_id(),
            .address = what.address,
            .answers = what.is_well() && trust_in_lease(sources.view, *lease) == needed,
            .state = what.maintenance ? kInMaintenance : std::string{to_string(what.health)},
            .since = what.since,
            .detail = what.maintenance ? what.reason : what.output,
            .tags = what.tags,
            .labels = what.labels,
            .weight = what.weight,
            .registration = listed};
        describe_node(sources, lease->node, instance);
        if (what.port != 0) {
            instance.doors = {{{what.port, job::Protocol::Tcp}, what.port, true}};
        }
        out.push_back(std::move(instance));
    }
    separate_ids(out);
    return out;
}

// Sets the weights so that the canaries that answer get `percent` of the connections together.
void weigh_canaries(std::uint32_t percent, std::vector<Instance>& instances) {
    constexpr std::uint32_t kSrvWeightMax = 65'535;
    std::uint32_t canaries = 0;
    std::uint32_t others = 0;
    for (const Instance& instance : instances) {
        if (instance.answers) ++(instance.canary ? canaries : others);
    }
    if (canaries == 0 || others == 0) return;
    const std::uint32_t of_canary = percent * others;
    const std::uint32_t of_other = (100 - percent) * canaries;
    const std::uint32_t divisor =
        std::max(std::gcd(of_canary, of_other), std::max(of_canary, of_other) / kSrvWeightMax + 1);
    for (Instance& instance : instances) {
        instance.weight = std::max(1U, (instance.canary ? of_canary : of_other) / divisor);
    }
}

}  // namespace

const Door* main_door(const Instance& instance) {
    const auto rank = [](const Door& door) {
        return (door.port.protocol == job::Protocol::Tcp ? 0 : 2) + (door.published ? 0 : 1);
    };
    const auto best =
        std::min_element(instance.doors.begin(), instance.doors.end(),
                         [&](const Door& a, const Door& b) { return rank(a) < rank(b); });
    return best == instance.doors.end() ? nullptr : &*best;
}

SelfRegistered self_registered(const Sources& sources) {
    const auto has_job = [](const Lease& lease) { return !lease.what.job.empty(); };
    if (std::none_of(sources.leases.begin(), sources.leases.end(), has_job)) return {};
    std::map<std::string, std::vector<const Lease*>> by_job;
    for (const Lease* lease : current(sources.view, sources.leases)) {
        if (has_job(*lease)) by_job[lease->what.job].push_back(lease);
    }
    SelfRegistered out;
    for (const auto& [name, leases] : by_job) {
        out[name] = instances_of(sources, leases);
    }
    return out;
}

std::vector<Service> registered(const Sources& sources) {
    std::map<std::string, std::vector<const Lease*>> by_name;
    for (const Lease* lease : current(sources.view, sources.leases)) {
        if (sources.view.spec(lease->what.name) == nullptr) {
            by_name[lease->what.client_name()].push_back(lease);
        }
    }
    std::vector<Service> out;
    for (const auto& [name, leases] : by_name) {
        out.push_back(
            {.name = name, .registered = true, .instances = instances_of(sources, leases)});
    }
    return out;
}

std::string_view to_string(Health health) {
    return health == Health::Passing   ? "passing"
           : health == Health::Warning ? "warning"
                                       : "critical";
}

Service service_of(const Sources& sources, const job::Spec& spec) {
    Service out{.name = spec.name, .labels = spec.container.labels};
    const auto all = candidates_for(sources.view, spec.name);
    const auto needed = trust_needed(all);
    for (const Candidate& one : all) {
        const auto address = sources.addresses.find(*one.node);
        if (address == sources.addresses.end()) continue;
        const auto& claim = *one.claim;
        Instance instance{.slot = std::to_string(claim.slot.index),
                          .epoch = claim.epoch,
                          .address = address->second,
                          .doors = doors_of(spec, claim),
                          .answers = one.is_healthy() && one.trust == needed,
                          .state = std::string{to_string(claim.state)},
                          .since = claim.since,
                          .detail = claim.detail.empty() ? claim.check_output : claim.detail,
                          .canary = claim.canary};
        if (sources.unreached.contains(*one.node) && !spec.container.process.host_network) {
            const auto closed = std::erase_if(instance.doors, std::not_fn(&Door::published));
            if (closed != 0 && instance.doors.empty()) continue;
        }
        describe_node(sources, *one.node, instance);
        if (spec.global) instance.slot = instance.node_name;
        // Clients tell instances apart by an ID that is made of the slot.
        if (claim.canary) instance.slot += "-canary";
        out.instances.push_back(std::move(instance));
    }
    if (const auto percent = placement::canary_weight(spec); percent != 0) {
        weigh_canaries(percent, out.instances);
    }
    return out;
}

bool is_listed(const job::Spec& spec, const Service& service) {
    return spec.restart == job::RestartPolicy::Always || !service.instances.empty();
}

std::vector<Service> services(const Sources& sources) {
    std::vector<Service> out;
    for (const auto& [name, job] : sources.view.jobs) {
        if (!job.spec) continue;
        auto service = service_of(sources, *job.spec);
        if (is_listed(*job.spec, service)) out.push_back(std::move(service));
    }
    add_registered(sources, out);
    return out;
}

void add_registered(const Sources& sources, std::vector<Service>& services) {
    auto own = self_registered(sources);
    for (Service& service : services) {
        if (auto found = own.extract(service.name))
            service.self_registered = std::move(found.mapped());
    }
    auto more = registered(sources);
    std::move(more.begin(), more.end(), std::back_inserter(services));
}

}  // namespace shoal::catalog
