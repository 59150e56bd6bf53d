#include "chaos/scenarios/pod_oracle.h"

#include <algorithm>

namespace shoal::chaos {
namespace {

bool runs_in_pod(const Machine& machine, const placement::ContainerId& id, const char* name) {
    return machine.containers.contains({id.slot, id.epoch, name});
}

std::string pod_container_name(const placement::ContainerId& id) {
    return placement::claim_key(id.slot, id.epoch) + " '" + id.name + "'";
}

}  // namespace

void PodOracle::stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                        const agent::Effects& effects) {
    for (const auto& effect : effects) {
        const auto* start = std::get_if<agent::StartContainer>(&effect);
        if (start != nullptr && start->in_pod) check_start(machine, start->id);
        if (const auto* stop = std::get_if<agent::StopContainer>(&effect))
            check_stop(machine, *stop);
    }
    const auto& ledger = machine.agent->placement().ledger();
    for (const auto& [key, history] : pods_) {
        if (key.first == machine.host && history.has_network &&
            ledger.find(key.second) == nullptr) {
            oracles_.fail("S117", pod_container_name(key.second) + " has no promise on its node");
        }
    }
}

void PodOracle::check_start(const Machine& machine, const placement::ContainerId& id) {
    History& pod = pods_[{machine.host, replica_id(id)}];
    pod.has_network = true;
    bool is_in_order = true;
    if (id.name == "setup") {
        is_in_order = pod.has_started_sidecar && !runs_in_pod(machine, id, "") &&
                      pod.started_main_by != machine.instance;
    } else if (id.name.empty()) {
        is_in_order = pod.has_run.contains("setup") && !runs_in_pod(machine, id, "setup");
        pod.started_main_by = machine.instance;
    } else if (id.name == "logs") {
        is_in_order = pod.has_run.contains("");
    }
    if (!is_in_order) oracles_.fail("S115", pod_container_name(id) + " starts out of order");
}

void PodOracle::check_stop(const Machine& machine, const agent::StopContainer& stop) {
    const placement::ContainerId& id = stop.id;
    const auto pod = pods_.find({machine.host, replica_id(id)});
    if (pod == pods_.end()) return;
    const auto runs = [&](const char* name) { return runs_in_pod(machine, id, name); };
    if (!stop.keeps_network) {
        const bool is_early = runs("") || runs("logs") || runs("proxy") || runs("setup");
        if (is_early ||
            std::exchange(pod->second.released_by, machine.instance) == machine.instance) {
            oracles_.fail("S117", pod_container_name(id) + " releases its network early or twice");
        }
        pod->second.has_network = false;
    }
    if (stop.reason == placement::StopReason::Unhealthy || id.name == "logs") return;
    if (runs("logs") || (id.name == "proxy" && (runs("") || runs("setup")))) {
        oracles_.fail("S116", pod_container_name(id) + " stops out of order");
    }
}

void PodOracle::container_runs(Instant /*now*/, const Machine& machine,
                               const placement::ContainerId& id) {
    const auto pod = pods_.find({machine.host, replica_id(id)});
    if (pod == pods_.end()) return;
    pod->second.has_run.insert(id.name);
    if (!pod->second.has_network) {
        oracles_.fail("S117", pod_container_name(id) + " runs without its network");
    }
}

void PodOracle::check_passed(Instant /*now*/, const Machine& machine,
                             const placement::ContainerId& id) {
    if (id.name == "proxy") pods_[{machine.host, replica_id(id)}].has_started_sidecar = true;
}

void PodOracle::host_died(Host host) {
    std::erase_if(pods_, [&](const auto& pod) { return pod.first.first == host; });
}

bool PodOracle::has_networks() const {
    return std::ranges::any_of(pods_, [](const auto& pod) { return pod.second.has_network; });
}

}  // namespace shoal::chaos
