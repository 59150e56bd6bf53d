#include "chaos/ports.h"

#include "node/job/text.h"
#include "placement/rules/publishing.h"

#include <algorithm>
#include <map>
#include <string>

namespace shoal::chaos {
namespace {

// Whether the host ports of two wishes overlap, if they begin at these ports.
bool meet(std::uint32_t first_of_a, const job::PortWish& a, std::uint32_t first_of_b,
          const job::PortWish& b) {
    return first_of_a < first_of_b + port_count(b) && first_of_b < first_of_a + port_count(a);
}

// Whether the node has chosen a port for the promise that the wish names.
bool has_chosen(const placement::Promise& promise, const job::PortWish& wish) {
    const auto& own = promise.spec.container.ports;
    for (std::size_t i = 0; i < own.size(); ++i) {
        if (own[i].shared && meet(promise.host_ports[i], own[i], wish.host_port, wish)) return true;
    }
    return false;
}

}  // namespace

void add_ports(job::Spec& spec) {
    // Two jobs want port 80, one of them within a range. The errand has its port now for itself,
    // now shared. It and job-3 name ports that nodes also choose from.
    static const std::map<std::string, std::string> kPorts{{"picky-0", "80:8000"},
                                                           {"picky-1", "79-80:8000-8001"},
                                                           {"job-1", "81:8000"},
                                                           {"job-3", "20002-20005:8000-8003"},
                                                           {"errand-0", "20000:8000"}};
    const auto port = kPorts.find(spec.name);
    // With a port, what must not run twice would count as a server.
    if (port == kPorts.end() || spec.restart == job::RestartPolicy::Never) return;
    spec.container.ports = {job::parse_port(port->second).value_or(job::PortWish{})};
    spec.container.publish = spec.remove_after_ms == 0 ? job::Publish::Ingress : job::Publish::Host;
    placement::share_ports(spec, nullptr, true);
}

std::optional<placement::ContainerId> rival_for_ports(const Machine& machine,
                                                      const placement::ContainerId& id,
                                                      const job::Template& container) {
    for (const auto& [other, running] : machine.containers) {
        if (other == id) continue;
        const bool same_job = other.slot.job == id.slot.job;
        const auto clash = [&](const job::PortWish& a, const job::PortWish& b) {
            return a.host_port != 0 && b.host_port != 0 && meet(a.host_port, a, b.host_port, b) &&
                   !(same_job && a.shared && b.shared);
        };
        const auto& own = container.ports;
        if (std::find_first_of(own.begin(), own.end(), running.ports.begin(), running.ports.end(),
                               clash) != own.end()) {
            return other;
        }
    }
    return std::nullopt;
}

std::optional<placement::ContainerId> holder_of_chosen_port(const Machine& machine,
                                                            const job::Template& container) {
    for (const auto& [id, promise] : machine.agent->placement().ledger().all()) {
        if (!machine.containers.contains(id)) continue;
        for (const job::PortWish& wish : container.ports) {
            if (has_chosen(promise, wish)) return id;
        }
    }
    return std::nullopt;
}

}  // namespace shoal::chaos
