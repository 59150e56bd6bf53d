// The surroundings of one floating address: the hosts' kernels, a broadcast link whose partitions
// are independent of those between the agents, the clients' ARP caches, and a provider. It drives
// the address machine of each running agent, as the daemon does.
#pragma once

#include "chaos/cluster.h"
#include "placement/addresses/address_machine.h"

#include <optional>
#include <string>
#include <vector>

namespace shoal::chaos {

inline const std::string kFloatingAddress = "192.0.2.50";

class AddressWorld {
public:
    struct Port {
        std::uint32_t part = 0;  // Only hosts in the same part of the link hear each other.
        placement::AddressHost host{};
        Instant expires{};             // The kernel has the address until then.
        Instant allowed_until{};       // by A2
        std::optional<Host> cached{};  // by a client beside this host
        std::optional<placement::AddressMachine> machine{};
        std::uint64_t instance = 0;  // of the agent that the machine belongs to
        Instant next_update{};
    };

    struct Provider {
        std::string target{};
        std::uint64_t faults_percent = 0;  // These calls fail, and some take effect much later.
        std::uint64_t sets = 0;
        std::uint64_t sets_in_minority = 0;
    };

    // `check` is called whenever a kernel may have gained or lost the address.
    AddressWorld(Cluster& cluster, Random random, std::function<void()> check);

    [[nodiscard]] Port& port(Host host) { return ports_.at(host); }

    [[nodiscard]] Provider& provider() { return provider_; }

    void set_loss(std::uint64_t percent) { loss_percent_ = percent; }

    // The hosts whose kernels have the address.
    [[nodiscard]] std::vector<Host> holders() const;
    [[nodiscard]] bool request(Host host);
    void stop_gracefully(Host host);

private:
    void tick();
    [[nodiscard]] bool is_driven(Host host) const;
    [[nodiscard]] bool has_address(Host host) const;
    [[nodiscard]] placement::AddressMachine::Inputs inputs(Host host);
    void carry_out(Host host, const placement::AddressEffects& effects);
    void send(Host from, Host to, const std::function<void()>& arrive);
    void announce(Host from);
    void probe(Host prober);
    void deliver(Host from, Host to, bool is_announcement);
    void call_provider(Host host, const std::optional<std::string>& target);
    void answer(Host host, std::uint64_t instance, const Result<std::string>& result);

    Cluster& cluster_;
    Random random_;
    std::function<void()> check_;
    std::vector<Port> ports_;
    Provider provider_;
    std::uint64_t loss_percent_ = 0;
};

}  // namespace shoal::chaos
