#include "node/network/rules/isolation.h"

#include <algorithm>

namespace shoal::network {

Answerer host_port_of(const Flow& flow, const Subnet& subnet, const Subnet& services) {
    const Ipv4 answerer = flow.answerer.at.address;
    const bool is_here = subnet.contains(answerer) && flow.to.address != answerer &&
                         !services.contains(flow.to.address);
    return {flow.answerer.protocol, {is_here ? Ipv4{} : flow.to.address, flow.to.port}};
}

bool is_foreign_port(const Isolation& isolation, Ipv4 caller, const Answerer& port) {
    return isolation.fallback.contains(port) &&
           std::ranges::none_of(isolation.siblings, [&](const Siblings& group) {
               return group.containers.contains(caller) && group.ports.contains(port);
           });
}

bool are_siblings(const Isolation& isolation, Ipv4 one, Ipv4 other) {
    return std::ranges::any_of(isolation.siblings, [&](const Siblings& group) {
        return group.containers.contains(one) && group.containers.contains(other);
    });
}

std::set<Ipv4> newly_restricted(const Isolation& before, const Isolation& after) {
    std::set<Ipv4> out = before.allowed;
    std::erase_if(out, [&](Ipv4 container) { return after.allowed.contains(container); });
    return out;
}

}  // namespace shoal::network
