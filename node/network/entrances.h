// The shared ports that this host answers at: those that it holds by bind(). A program that has
// one keeps it.
#pragma once

#include "node/network/host_port.h"
#include "node/network/rules/services.h"

#include <map>
#include <string>
#include <vector>

namespace shoal::network {

class Entrances {
public:
    // Takes the ports that are new, and gives up all others.
    void want(std::vector<Entrance> all);

    // For a replica that is about to start here: the port is taken now, or the error says why not.
    [[nodiscard]] Result<void> insist(const Port& port);

    // For every few seconds. Takes what another program has left for good, not for a restart.
    void try_again();

    [[nodiscard]] std::vector<Entrance> open() const;
    [[nodiscard]] std::map<Port, std::string> troubles() const;

private:
    struct Hold {
        Result<HostPort> socket;
        int found_free = 0;  // in a row, since another program had it
    };

    std::vector<Entrance> wanted_;
    std::map<Port, Hold> holds_;
};

}  // namespace shoal::network
