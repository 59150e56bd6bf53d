#include "chaos/operator/faults.h"

namespace shoal::chaos::ops {
namespace {

constexpr std::chrono::milliseconds kDrainOnShutdown = 30s;

}  // namespace

Faults::Faults(Cluster& cluster, VolumeHosts& hosts, World& world, Declared& declared)
    : cluster_(cluster),
      hosts_(hosts),
      world_(world),
      declared_(declared),
      random_(cluster.random().fork()) {}

bool Faults::is_possible(const Action& action) const {
    const Machine& m = world_.machine(action.node);
    switch (action.verb) {
        case Verb::PowerOff:
            return m.power != Power::HostDown;
        case Verb::Shutdown:
        case Verb::RestartAgent:
            return m.runs() && !world_.departure(action.node);
        case Verb::Boot:
            return m.power == Power::HostDown;
        case Verb::Crash:
            return !world_.sequence().find(action.subject)->is_batch();
        case Verb::Cut:
            return !groups_.contains(action.node);
        default:
            return true;
    }
}

Completion Faults::run(const Action& action) {
    const Host host = action.node;
    switch (action.verb) {
        case Verb::PowerOff:
            power_off(Verb::PowerOff, host);
            break;
        case Verb::Shutdown:
            world_.begin_departure(Verb::Shutdown, host);
            cluster_.feed(host, agent::PrepareShutdown{kDrainOnShutdown.count()});
            continue_shutdown(host, cluster_.now() + kDrainOnShutdown + 5s);
            return [this, host] { return !world_.departure(host); };
        case Verb::Boot:
            world_.end_absence(host);
            cluster_.boot(host);
            break;
        case Verb::RestartAgent:
            cluster_.kill_agent(host);
            cluster_.at(cluster_.now() + 1s, [this, host] {
                if (world_.machine(host).power == Power::AgentDown) cluster_.boot(host);
            });
            return [this, host] { return world_.machine(host).power != Power::AgentDown; };
        case Verb::Crash:
            crash(action.subject);
            break;
        case Verb::Cut:
            cut(action);
            break;
        case Verb::FailRounds:
            hosts_.conditions().rounds_fail = true;
            world_.fail_rounds();
            break;
        default:
            heal();
    }
    return [] { return true; };
}

void Faults::power_off(Verb cause, Host host) {
    world_.begin_outage(cause, host);
    cluster_.kill_host(host);
}

// This is what the systemd units do.
void Faults::continue_shutdown(Host host, Instant deadline) {
    cluster_.at(cluster_.now() + 200ms, [this, host, deadline] {
        if (!world_.departure(host)) return;
        const Machine& m = world_.machine(host);
        const auto& own = m.agent->placement().view().facts.at(m.id);
        if (own.availability.departure != placement::Departure::Finished &&
            cluster_.now() < deadline)
            return continue_shutdown(host, deadline);
        cluster_.feed(host, agent::Restarting{});
        cluster_.at(cluster_.now() + 150ms, [this, host] {
            if (world_.departure(host)) power_off(Verb::Shutdown, host);
        });
    });
}

void Faults::cut(const Action& action) {
    for (const Host host : {action.node, action.other.value_or(action.node)}) {
        if (groups_.try_emplace(host, action.node + 1).second) world_.begin_outage(Verb::Cut, host);
    }
    cluster_.network().partition(groups_);
}

void Faults::crash(const std::string& job) {
    world_.crash(job);
    declared_.note_crash(job);
    for (const auto& m : cluster_.machines()) {
        for (const auto& [id, container] : m->containers) {
            if (id.slot.job == job) end_program(m->host, id, {}, 1);
        }
    }
}

void Faults::heal() {
    groups_.clear();
    cluster_.network().heal();
    hosts_.conditions().rounds_fail = false;
    world_.heal();
}

void Faults::container_runs(Instant /*now*/, const Machine& m, const placement::ContainerId& id) {
    const Service& service = declared_.job(id.slot.job).file;
    if (is_hook(id.slot.job)) {
        end_program(m.host, id, std::chrono::seconds{service.hook_seconds}, 0);
    } else if (world_.crashes(service.name)) {
        end_program(m.host, id, 500ms, 1);
    } else if (service.task_seconds != 0) {
        const auto permille = static_cast<std::int64_t>(750 + random_.below(250));
        end_program(m.host, id, std::chrono::milliseconds{service.task_seconds * permille}, 0);
    }
}

void Faults::end_program(Host host, const placement::ContainerId& id, Duration after,
                         std::int32_t status) {
    const Instant began = world_.machine(host).containers.at(id).up_at;
    cluster_.at(cluster_.now() + after, [this, host, id, began, status] {
        const auto& containers = world_.machine(host).containers;
        const auto found = containers.find(id);
        if (found == containers.end() || found->second.up_at != began) return;
        if (status == 0 && !is_hook(id.slot.job)) declared_.note_completion(id.slot);
        cluster_.exit_container(host, id, status);
    });
}

}  // namespace shoal::chaos::ops
