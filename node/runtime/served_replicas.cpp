#include "node/runtime/served_replicas.h"

#include "node/base/ascii.h"
#include "node/job/templates.h"
#include "node/job/words.h"
#include "node/runtime/host_name.h"
#include "placement/rules/canary.h"
#include "placement/rules/defaults/restrictions.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace shoal::host {
namespace {

// Leaves a replica its connections, but no flows of datagrams. These lose nothing by moving, and
// would never notice that the replica is gone.
void let_stay(ServedReplica replica, NamedService& service) {
    std::erase_if(replica.ports, [](const placement::ServedPort& port) {
        return port.port.protocol == job::Protocol::Udp;
    });
    if (replica.here || replica.own_address != 0 || !replica.ports.empty()) {
        service.staying.push_back(std::move(replica));
    }
}

// New connections go to the replicas of the least rank. A health check may call its own service, so
// health must not decide whether a service can be reached at all.
auto rank_of(const catalog::Candidate& one) {
    return std::tuple{!one.is_healthy(), one.is_untried,
                      one.claim->state == placement::ClaimState::Draining, one.trust};
}

// Compose counts containers from 1: "shop_web_1" before version 2, "shop-web-1" since. That is the
// host name of slot 1 here, so slot 0 takes the number after the last slot. A templated host
// name is the last one; host_names() finds it by its position, and gives it precedence.
std::vector<std::string> aliases_of_slot(const job::Spec& spec, std::uint32_t index) {
    auto underscored = spec.name + "_" + std::to_string(index + 1);
    std::ranges::replace(underscored, '/', '_');
    std::vector out{hostname_of({spec.name, index}), std::move(underscored)};
    if (index == 0) out.push_back(hostname_of({spec.name, spec.replicas}));
    if (auto name = job::templated_slot_name(spec, index); !name.empty()) {
        out.push_back(std::move(name));
    }
    return out;
}

// Of two replicas of one slot the lesser has its name.
auto order_in_slot(const catalog::Candidate& one) {
    return std::tuple{one.claim->state == placement::ClaimState::Draining,
                      one.trust,
                      !stands(*one.claim),
                      !one.is_healthy(),
                      one.claim->epoch,
                      *one.node};
}

// "0.db.shop"
std::string slot_service_name(const std::string& job, std::uint32_t index) {
    return std::to_string(index)
        .append(".")
        .append(job::service_of(job))
        .append(".")
        .append(job::project_of(job));
}

NamedHost host_of_slot(const job::Spec& spec, std::uint32_t index) {
    const placement::SlotId slot{spec.name, index};
    auto name = job::templated_slot_name(spec, index);
    if (name.empty()) name = spec.container.process.hostname;
    if (!job::is_host_name(name)) name = hostname_of(slot);
    return {lower(name), slot, slot_service_name(spec.name, index)};
}

}  // namespace

ServedReplicas::ServedReplicas(const ServiceSources& from)
    : from_(from), owners_(agent::subnet_owners(from.view, from.subnets)) {
    if (!owners_.contains(from.view.self)) owners_.clear();
}

std::uint32_t ServedReplicas::address_of(const NodeId& node, const placement::Claim& claim) const {
    const auto subnet = from_.subnets.find(node);
    if (subnet == from_.subnets.end() || (node != from_.view.self && !owners_.contains(node)))
        return 0;
    const auto address = from_.address_of(node, {claim.slot, claim.epoch});
    return subnet->second.contains(address) ? address : 0;
}

std::vector<catalog::Candidate> ServedReplicas::candidates(const std::string& job,
                                                           catalog::Stage stage) const {
    auto all = catalog::candidates_for(from_.view, job, stage);
    std::erase_if(all, [&](const catalog::Candidate& one) {
        if (*one.node == from_.view.self) return false;
        return !from_.addresses.contains(*one.node) ||
               (one.claim->serves.empty() && address_of(*one.node, *one.claim) == 0);
    });
    return all;
}

ServedReplica ServedReplicas::replica_of(const catalog::Candidate& from) const {
    ServedReplica out{.here = *from.node == from_.view.self,
                      .ports = single_served_ports(*from.claim)};
    if (out.here) {
        out.container = {from.claim->slot, from.claim->epoch};
    } else {
        out.address = from_.addresses.at(*from.node);
        out.own_address = address_of(*from.node, *from.claim);
        const job::Spec* wanted = from_.view.spec(from.claim->slot.job);
        out.needs_tunnel = placement::needs_tunnel(from_.view, *from.node) &&
                           (wanted == nullptr || !wanted->container.process.host_network);
    }
    const job::Spec* spec = from.claim->canary ? from_.view.spec(from.claim->slot.job) : nullptr;
    if (spec != nullptr) out.canary_weight = placement::canary_weight(*spec);
    return out;
}

void ServedReplicas::add(const std::vector<catalog::Candidate>& all, NamedService& service) const {
    if (all.empty()) return;
    const auto best = rank_of(*std::ranges::min_element(all, {}, rank_of));
    service.is_unhealthy = std::ranges::none_of(all, &catalog::Candidate::is_healthy);
    for (const auto& one : all) {
        const bool is_eligible = one.is_healthy() || !(service.needs_readiness || one.is_untried);
        if (rank_of(one) == best && is_eligible) {
            service.replicas.push_back(replica_of(one));
        } else if (one.is_healthy() && one.trust == catalog::Trust::Less) {
            service.staying.push_back(replica_of(one));
        } else {
            let_stay(replica_of(one), service);
        }
    }
}

void ServedReplicas::add_slots(const job::Spec& spec, std::vector<NamedService>& slots) const {
    if (spec.global) return;
    const auto first = slots.size();
    const auto count = std::min(spec.replicas, kNamedSlotsMax);
    for (std::uint32_t index = 0; index < count; ++index) {
        slots.push_back(
            {.name = slot_service_name(spec.name, index), .aliases = aliases_of_slot(spec, index)});
    }
    auto all = candidates(spec.name);
    std::sort(all.begin(), all.end(),
              [](const auto& a, const auto& b) { return order_in_slot(a) < order_in_slot(b); });
    for (const auto& one : all) {
        if (one.claim->slot.index >= count) continue;
        NamedService& slot = slots[first + one.claim->slot.index];
        if (slot.replicas.empty()) {
            slot.replicas.push_back(replica_of(one));
        } else {
            let_stay(replica_of(one), slot);
        }
    }
}

// The network of this node knows better than any claim which containers have an address here.
std::vector<catalog::Candidate> ServedReplicas::with_address(const std::string& job) const {
    using enum placement::ClaimState;
    auto all = candidates(job, catalog::Stage::Live);
    std::erase_if(all, [&](const catalog::Candidate& one) {
        const auto state = one.claim->state;
        const bool waits = state == Awarded || state == Pulling || state == Backoff;
        return waits && *one.node != from_.view.self && address_of(*one.node, *one.claim) == 0;
    });
    return all;
}

void ServedReplicas::add_regardless_of_health(const std::vector<catalog::Candidate>& all,
                                              NamedService& service) const {
    if (all.empty()) return;
    const auto best = std::ranges::min_element(all, {}, &catalog::Candidate::trust)->trust;
    for (const auto& one : all) {
        if (one.trust == best) {
            service.replicas.push_back(replica_of(one));
        } else {
            let_stay(replica_of(one), service);
        }
    }
}

std::vector<NamedHost> ServedReplicas::hosts_of(const job::Spec& spec,
                                                std::vector<catalog::Candidate> all,
                                                bool only_healthy) const {
    std::sort(all.begin(), all.end(),
              [](const auto& a, const auto& b) { return order_in_slot(a) < order_in_slot(b); });
    std::map<std::uint32_t, std::optional<ServedReplica>> by_slot;
    for (const auto& one : all) {
        auto& replica = by_slot[one.claim->slot.index];
        if (!replica && (one.is_healthy() || !only_healthy)) replica = replica_of(one);
    }
    for (std::uint32_t index = 0; !spec.global && index < spec.replicas; ++index) {
        by_slot.try_emplace(index);
    }
    std::vector<NamedHost> out;
    for (auto& [index, replica] : by_slot) {
        out.emplace_back(host_of_slot(spec, index)).replica = std::move(replica);
    }
    return out;
}

void ServedReplicas::add_parts(const job::Spec& spec, const NamedService& own,
                               std::vector<ServicePart>& parts) const {
    for (const job::ServiceName& declared : spec.naming.services) {
        ServicePart part{declared, spec.naming.name_space, {.name = own.name}};
        const bool takes_all = declared.publish_not_ready;
        const auto all = takes_all ? with_address(spec.name) : candidates(spec.name);
        if (takes_all) {
            add_regardless_of_health(all, part.service);
        } else {
            part.service.needs_readiness = own.needs_readiness;
            add(all, part.service);
        }
        if (declared.headless) part.hosts = hosts_of(spec, all, part.service.needs_readiness);
        parts.push_back(std::move(part));
    }
}

void ServedReplicas::add_addresses(const std::string& job,
                                   std::vector<std::uint32_t>& addresses) const {
    for (const auto& [slot, claims] : from_.view.claims_of_job(job)) {
        for (const auto& [owner, claim] : claims) {
            const auto address = address_of(owner.first, claim);
            if (address != 0) addresses.push_back(address);
        }
    }
}

}  // namespace shoal::host
