// The subnets of the hosts, and what each daemon does about them.
#pragma once

#include "chaos/cluster.h"
#include "chaos/host_addresses.h"
#include "chaos/oracles.h"
#include "node/agent/subnets.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos {

class Subnets {
public:
    // Each host begins with one of very few subnets, so that claims collide. The daemons go on for
    // ever.
    Subnets(Cluster& cluster, Oracles& oracles, Random random);
    Subnets(const Subnets&) = delete;
    Subnets& operator=(const Subnets&) = delete;

    [[nodiscard]] const agent::SubnetClaim& of(Host host) const { return hosts_[host].subnet; }

    // As if the host had been set up with that one.
    void give(Host host, agent::SubnetClaim subnet);

    // Until then a host that is off may come back with the subnet of another.
    void mix_up_until(Instant end) { mix_up_until_ = end; }

    // L13: all nodes name the same owners, and no two owners overlap. Who runs and is no owner has
    // lost to a node that is not gone, and has containers. Nothing once it holds.
    [[nodiscard]] std::optional<std::string> wrong() const;

private:
    struct Said {
        NodeId node{};
        std::uint64_t instance = 0;
        std::uint64_t rollbacks = 0;
        std::uint64_t rank = 0;
    };

    struct OfHost {
        agent::SubnetClaim subnet{};
        std::optional<Said> said{};  // of this subnet, when its log was last looked at
        HostAddresses addresses{};
    };

    void tend();
    void tend(Machine& machine);
    void check_rank(const Machine& machine, const agent::SubnetClaims& claims);

    Cluster& cluster_;
    Oracles& oracles_;
    Random random_;
    std::vector<OfHost> hosts_;
    Instant mix_up_until_{};
};

}  // namespace shoal::chaos
