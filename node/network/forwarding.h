// The kernel's switch that makes the host forward packets, and what has to follow if this node
// switches it on.
//
// A host that forwards is a router between all its networks, for everybody. If its owner has
// switched that on, it stays so. If this node switches it on, it does so for containers alone: the
// policy of `ip filter FORWARD` then drops everything else, as Docker does it. Other programs
// (Docker, libvirt, a VPN) accept their own packets in that chain. This is remembered until the
// host boots.
#pragma once

#include "node/network/firewall.h"

#include <cstdint>
#include <string>

namespace shoal::network {

class Forwarding {
public:
    // `memory`: a file that does not outlive a boot. `for_all`: others may forward, too.
    Forwarding(Firewall& firewall, std::string memory, bool for_all);

    // Switches it on where it is off, and says what it was; empty: it was on.
    [[nodiscard]] Result<std::string> ensure();

    // True if this agent has made the host drop what it would forward for others.
    [[nodiscard]] bool closed() const { return now_ == State::Closed; }

private:
    enum class State : std::uint8_t { Theirs, Open, Closed };

    Firewall& firewall_;
    std::string memory_;
    State wanted_;
    State now_ = State::Theirs;
};

}  // namespace shoal::network
