// Checks S115 to S117 for pods with the sidecar "proxy", the init container "setup" after it, and
// the companion "logs".
#pragma once

#include "chaos/cluster.h"
#include "chaos/oracles.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

namespace shoal::chaos {

class PodOracle final : public Observer {
public:
    explicit PodOracle(Oracles& oracles) : oracles_(oracles) {}

    void stepped(Instant now, const Machine& machine, const agent::Input& input,
                 const agent::Effects& effects) override;
    void container_runs(Instant now, const Machine& machine,
                        const placement::ContainerId& id) override;
    void check_passed(Instant now, const Machine& machine,
                      const placement::ContainerId& id) override;

    // Its networks and the results of its init containers are gone.
    void host_died(Host host);

    [[nodiscard]] bool has_networks() const;

private:
    struct History {
        std::set<std::string> has_run{};
        bool has_started_sidecar = false;  // its startup probe has passed
        bool has_network = false;
        std::uint64_t started_main_by = 0;  // the instance of the agent
        std::uint64_t released_by = 0;
    };

    void check_start(const Machine& machine, const placement::ContainerId& id);
    void check_stop(const Machine& machine, const agent::StopContainer& stop);

    Oracles& oracles_;
    std::map<std::pair<Host, placement::ContainerId>, History> pods_;
};

}  // namespace shoal::chaos
