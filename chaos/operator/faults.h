// Faults does to the machines, links and programs what a sequence says. It also ends the programs
// of tasks and hooks when their time has come.
#pragma once

#include "chaos/operator/action.h"
#include "chaos/operator/declared.h"
#include "chaos/scenarios/volume_host.h"

#include <map>

namespace shoal::chaos::ops {

class Faults final : public Observer {
public:
    Faults(Cluster& cluster, VolumeHosts& hosts, World& world, Declared& declared);

    [[nodiscard]] bool is_possible(const Action& action) const;
    // The action must be possible.
    Completion run(const Action& action);

    void container_runs(Instant now, const Machine& m, const placement::ContainerId& id) override;

private:
    void power_off(Verb cause, Host host);
    void continue_shutdown(Host host, Instant deadline);
    void cut(const Action& action);
    void crash(const std::string& job);
    void heal();
    void end_program(Host host, const placement::ContainerId& id, Duration after,
                     std::int32_t status);

    Cluster& cluster_;
    VolumeHosts& hosts_;
    World& world_;
    Declared& declared_;
    Random random_;
    std::map<Host, std::uint32_t> groups_;  // see Network::partition()
};

}  // namespace shoal::chaos::ops
