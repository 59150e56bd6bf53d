// Probes the ports that floating addresses are for, away from the loop.
#pragma once

#include "node/host/core/member.h"
#include "node/host/features/addresses/host_links.h"
#include "node/host/features/gateway/supervisor.h"
#include "node/network/port_probe.h"

#include <memory>
#include <set>
#include <string>

namespace shoal::host::addresses {

class PortWatch : public std::enable_shared_from_this<PortWatch> {
public:
    // Begins a round of probes, unless one is in progress.
    void probe(Member& member, const gateway::Supervisor& gateway, const HostLinks& links);
    // Removes the link of the probes.
    void rest(Member& member);

    // Empty, too, while probes do not work on this host.
    [[nodiscard]] const std::set<std::uint16_t>& closed() const { return closed_; }

private:
    void finish(const Result<std::set<std::uint16_t>>& closed);

    std::shared_ptr<network::PortProbe> probe_;  // Only the work at its place uses it.
    bool is_probing_ = false;
    std::set<std::uint16_t> closed_;
    int failures_ = 0;  // in a row
};

}  // namespace shoal::host::addresses
