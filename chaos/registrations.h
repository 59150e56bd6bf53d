// Services that clients register with the nodes, and what each daemon does about them.
#pragma once

#include "chaos/cluster.h"
#include "node/catalog/takeover.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace shoal::chaos {

class Registrations {
public:
    Registrations(Cluster& cluster, Random random) : cluster_(cluster), random_(random) {}

    // Until then clients register, each with the node it finds. The daemons go on for ever.
    void run_until(Instant end);

    // L12: each service that was registered is looked after by one node that runs, and all nodes
    // name that one. Nothing once it holds.
    [[nodiscard]] std::optional<std::string> wrong() const;

private:
    void next(Instant end);
    void enter(Machine& machine);
    void tend();
    void tend(Machine& machine);

    Cluster& cluster_;
    Random random_;
    // One for each process of an agent, by its host and Machine::instance.
    std::map<std::pair<Host, std::uint64_t>, catalog::TakeoverSchedule> schedules_;
};

}  // namespace shoal::chaos
