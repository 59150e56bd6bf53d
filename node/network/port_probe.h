// Finds the TCP ports that a firewall of this host closes to clients.
//
// A connection from the host itself would pass neither the forward chains nor most input rules. So
// the probe writes a SYN to a TUN link, where it arrives like that of another host. The table of
// services resets it after all other chains. No server sees it, and so neither the load nor the
// health of a server changes the result. The link exists only as long as this object.
#pragma once

#include "node/base/result.h"
#include "node/network/rules/ipv4.h"
#include "node/os/descriptor.h"

#include <cstdint>
#include <set>

namespace shoal::network {

struct ProbedPorts {
    Ipv4 address{};                     // of this host
    std::set<std::uint16_t> of_host{};  // A program of the host listens there.
    std::set<std::uint16_t> shared{};
};

class PortProbe {
public:
    // Returns the ports that were closed both in this call and in the previous one. An error means
    // that probes do not work on this host now. It blocks for half a second if a port is closed.
    [[nodiscard]] Result<std::set<std::uint16_t>> closed_ports(const ProbedPorts& ports);

private:
    [[nodiscard]] Result<void> set_up_link();
    [[nodiscard]] Result<std::set<std::uint16_t>> unanswered(const ProbedPorts& ports);
    void await_answers(std::set<std::uint16_t>& waiting) const;

    os::Descriptor link_;
    bool is_working_ = false;
    std::uint16_t round_ = 0;
    std::set<std::uint16_t> unanswered_;
};

}  // namespace shoal::network
