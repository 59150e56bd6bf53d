#include "chaos/scenarios/scenario_run.h"

namespace shoal::chaos {
namespace {

constexpr std::uint64_t kScenarioRequests = std::uint64_t{1} << 41U;  // above all other requests

}  // namespace

ScenarioRun::ScenarioRun(Host nodes, const ScenarioOptions& options, const agent::Config& config)
    : cluster_{{.nodes = nodes, .hash = false, .narrate = options.narrate, .agent = config},
               options.seed},
      oracles_{cluster_},
      workload_{cluster_, oracles_, Random{options.seed}},
      random_{~options.seed} {
    observers_.add(workload_);
    cluster_.set_observer(&observers_);
}

void ScenarioRun::start(Duration duration) {
    // Node 0 joins nobody. If it did not answer yet, the others would form a cluster without it.
    constexpr std::chrono::milliseconds kHeadStart{20};
    cluster_.boot(0);
    cluster_.run_for(kHeadStart);
    cluster_.boot_all();
    cluster_.run_for(duration - kHeadStart);
}

std::optional<Violation> ScenarioRun::finish() {
    oracles_.check_cluster();
    return oracles_.violation();
}

void ScenarioRun::expect(const char* invariant, const std::string& otherwise,
                         const std::function<bool()>& holds, Duration limit, Duration cadence) {
    const auto is_over = [&] { return oracles_.violation().has_value() || holds(); };
    if (!cluster_.run_until(is_over, limit, cadence)) oracles_.fail(invariant, otherwise);
}

void ScenarioRun::run_up_to(std::uint64_t ms) {
    cluster_.run_for(std::chrono::milliseconds{200 + static_cast<std::int64_t>(random_.below(ms))});
}

void ScenarioRun::write_entry(Host host, std::string key, Bytes body) {
    ++writes_;
    cluster_.feed(host, agent::ClientWrite{.request = kScenarioRequests + writes_,
                                           .key = std::move(key),
                                           .body = Blob{std::move(body)},
                                           .submission = {kScenarioRequests, writes_},
                                           .wall = cluster_.wall(cluster_.machine(host))});
}

void ScenarioRun::crash_agent(Host host) {
    cluster_.kill_agent(host);
    cluster_.run_for(std::chrono::milliseconds{100});
    cluster_.boot(host);
}

void ScenarioRun::kill_agent_after_sync(Host host) {
    (void)cluster_.run_until([&] { return cluster_.machine(host).synced_until < cluster_.now(); },
                             std::chrono::seconds{5}, std::chrono::milliseconds{1});
    cluster_.kill_agent(host);
}

void ScenarioRun::lose(Host host) {
    cluster_.kill_host(host);
    cluster_.machine(host).lost = true;
    oracles_.disk_lost();
}

Host ScenarioRun::any_host() {
    return static_cast<Host>(random_.below(cluster_.machines().size()));
}

const placement::View& ScenarioRun::view_of(Host host) const {
    return cluster_.machines()[host]->agent->placement().view();
}

ScenarioRun::Replicas ScenarioRun::replicas(const std::string& name) const {
    Replicas out;
    for (const auto& machine : cluster_.machines()) {
        for (const auto& [id, container] : machine->containers) {
            if (name.empty() || id.slot.job == name) out.emplace(machine->host, id);
        }
    }
    return out;
}

}  // namespace shoal::chaos
