// The addresses of services and containers on one host, chosen as its daemon does.
#pragma once

#include "chaos/oracles.h"
#include "chaos/world.h"
#include "node/agent/address_choice.h"
#include "node/agent/subnets.h"

#include <cstdint>
#include <map>
#include <optional>

namespace shoal::chaos {

class HostAddresses {
public:
    // Follows the machine's containers, and checks S160 to S162.
    void update(const Machine& machine, const agent::SubnetClaim& subnet, Oracles& oracles);

    [[nodiscard]] const agent::ContainerAddresses& containers() const { return containers_; }

    [[nodiscard]] const agent::VirtualAddresses& services() const { return services_; }

private:
    void update_services(const Machine& machine, Oracles& oracles);
    void start(const placement::ContainerId& id, Oracles& oracles);

    std::optional<std::uint64_t> instance_;
    agent::SlotAddresses slots_{{}, {}};
    agent::ContainerAddresses containers_;
    agent::VirtualAddresses services_;
    agent::WantedNames wanted_;
    std::map<placement::SlotId, std::set<std::uint32_t>> vacated_;  // by the slot's last containers
};

}  // namespace shoal::chaos
