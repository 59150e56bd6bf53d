#include "chaos/ports.h"

#include "placement/publishing.h"

#include <algorithm>
#include <map>
#include <string>

namespace shoal::chaos {

void add_ports(job::Spec& spec) {
    // Two jobs want the same port, and the errand has its own now for itself, now shared.
    static const std::map<std::string, std::uint16_t> ports{
        {"picky-0", 80}, {"picky-1", 80}, {"job-1", 81}, {"job-3", 82}, {"errand-0", 83}};
    const auto port = ports.find(spec.name);
    // With a port, what must not run twice would count as a server.
    if (port == ports.end() || spec.restart == job::RestartPolicy::Never) return;
    spec.container.ports = {{.host_port = port->second, .container_port = 8000}};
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
            return a.host_port != 0 && a.host_port == b.host_port &&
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

}  // namespace shoal::chaos
