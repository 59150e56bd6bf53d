// Pods and probes, while containers, agents and hosts crash and the job is updated (S118, S119,
// L46, L47). PodOracle checks the order of the containers.
#include "chaos/scenarios/pod_oracle.h"
#include "chaos/scenarios/scenario_run.h"
#include "chaos/scenarios/scenarios.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <string>

namespace shoal::chaos {
namespace {

using job::ContainerRole;
using job::ProbeType;

constexpr Host kPodHosts = 4;
constexpr std::uint32_t kPodReplicas = 3;

job::Probe probe_of(ProbeType type, const std::string& container) {
    const bool is_startup = type == ProbeType::Startup;
    return {.type = type,
            .container = container,
            .check = {.kind = job::HealthCheck::Kind::Program,
                      .test = {type == ProbeType::Readiness ? kReadinessTest : "alive"},
                      .interval_ms = 1000,
                      .timeout_ms = 1000,
                      .retries = is_startup ? 20U : 3U}};
}

// The sidecar needs longer to start than its liveness probe allows.
job::Spec pod_spec(const std::string& name, int version) {
    job::Spec spec{.name = name, .replicas = kPodReplicas};
    job::Template& pod = spec.container;
    pod.image = "web";
    pod.command = {std::to_string(version)};
    pod.stop_grace_ms = 3000;
    pod.containers = {{.name = "logs", .role = ContainerRole::Companion, .image = "web"},
                      {.name = "proxy", .role = ContainerRole::Sidecar, .image = "slow"},
                      {.name = "setup", .role = ContainerRole::Init, .image = "once"}};
    for (const std::string container : {"", "proxy"}) {
        for (const auto type : {ProbeType::Startup, ProbeType::Liveness, ProbeType::Readiness}) {
            pod.probes.push_back(probe_of(type, container));
        }
    }
    return spec;
}

class PodRun final : public ScenarioRun, public Observer {
public:
    explicit PodRun(const ScenarioOptions& options) : ScenarioRun{kPodHosts, options} {
        watch(*this);
        watch(pod_oracle_);
    }

    std::optional<Violation> run() {
        start(std::chrono::seconds{5});
        submit_jobs();
        for (int fault = 1; fault <= 10; ++fault) {
            run_up_to(6'000);
            inject_fault(fault);
        }
        settle();
        for (const auto step : {&PodRun::restart_agents, &PodRun::fail_readiness,
                                &PodRun::lose_a_slot, &PodRun::remove_pods}) {
            if (!oracles().violation()) (this->*step)();
        }
        return finish();
    }

    void stepped(Instant /*now*/, const Machine& machine, const agent::Input& /*input*/,
                 const agent::Effects& /*effects*/) override {
        // An agent that has restarted may have outdated claims of the other nodes.
        if (must_stay_ready_ && has_own_unready_replica(machine)) {
            oracles().fail("S118", "a replica is not ready after the restart of its agent");
        }
    }

    void container_runs(Instant /*now*/, const Machine& /*machine*/,
                        const placement::ContainerId& id) override {
        if (id.slot.job != "db" || id.slot.index == 0 || ready_slots_.contains(id.slot.index - 1)) {
            return;
        }
        oracles().fail("S119", to_string(id.slot) + " starts before the slot below it was ready");
    }

    void check_passed(Instant /*now*/, const Machine& /*machine*/,
                      const placement::ContainerId& id) override {
        if (id.slot.job == "db") ready_slots_.insert(id.slot.index);
    }

private:
    void submit_jobs() {
        workload().submit(0, pod_spec("web", 0));
        job::Spec task = pod_spec("task", 0);
        task.container.image = "once";
        task.restart = job::RestartPolicy::OnFailure;
        workload().submit(0, task);
        job::Spec refused = pod_spec("privileged", 0);  // S40: no node may run it.
        refused.container.containers.at(random().below(3)).process.privileged = true;
        workload().submit(0, refused);
        job::Spec db{.name = "db", .replicas = kPodReplicas, .ordered_start = true};
        db.container.image = "slow";
        db.container.probes = {probe_of(ProbeType::Readiness, "")};
        workload().submit(0, db);
        cluster().run_for(std::chrono::seconds{1});
    }

    void inject_fault(int number) {
        const Host host = any_host();
        const auto kind = random().below(8);
        if (kind == 0) return workload().submit(host, pod_spec("web", number));
        if (kind > 3) return break_container(cluster().machine(host), kind == 4);
        if (kind == 1) {
            cluster().kill_host(host);
            pod_oracle_.host_died(host);
        } else {
            kill_agent_after_sync(host);
        }
        run_up_to(kind == 1 ? 20'000 : 4'000);
        cluster().boot(host);
    }

    void break_container(Machine& machine, bool hangs) {
        if (machine.containers.empty()) return;
        const auto index = static_cast<std::ptrdiff_t>(random().below(machine.containers.size()));
        const auto victim = std::next(machine.containers.begin(), index);
        const placement::ContainerId id = victim->first;
        if (hangs && id.slot.job == "web" && id.name != "logs") {
            victim->second.sick = true;
            return;
        }
        machine.containers.erase(victim);
        const placement::ContainerReport exit{id, placement::ContainerState::Exited, 1};
        cluster().feed(machine.host, agent::RuntimeReported{exit});
    }

    [[nodiscard]] bool has_own_unready_replica(const Machine& machine) const {
        const auto& view = view_of(machine.host);
        for (const auto& [slot, claims] : view.claims_of_job("web")) {
            for (const auto& [owner, claim] : claims) {
                if (owner.first == view.self && claim.health == job::Health::NotReady) return true;
            }
        }
        return false;
    }

    // Counts the replicas of that health in the view of the host.
    [[nodiscard]] std::size_t count_web(Host host, job::Health health) const {
        std::size_t out = 0;
        for (const auto& [slot, claims] : view_of(host).claims_of_job("web")) {
            for (const auto& [owner, claim] : claims) {
                if (claim.health == health && is_live(claim.state)) ++out;
            }
        }
        return out;
    }

    void settle() {
        cluster().run_for(std::chrono::seconds{30});
        expect("L46", "the pods do not settle", [&] {
            return replicas("web").size() == std::size_t{3} * kPodReplicas &&
                   count_web(0, job::Health::Healthy) == kPodReplicas &&
                   replicas("db").size() == kPodReplicas && replicas("task").empty() &&
                   !oracles().l6_jobs_are_up_to_date();
        });
        cluster().run_for(std::chrono::seconds{15});
    }

    void restart_agents() {
        const Replicas before = replicas("web");
        must_stay_ready_ = true;
        for (Host host = 0; host < kPodHosts; ++host) {
            kill_agent_after_sync(host);
            cluster().run_for(std::chrono::milliseconds{100});
            cluster().boot(host);
            cluster().run_for(std::chrono::seconds{3});
        }
        must_stay_ready_ = false;
        if (replicas("web") != before) oracles().fail("S118", "an agent's restart changes a pod");
    }

    void set_unready(const placement::SlotId& slot, const std::string& name, bool unready) {
        for (const auto& [host, id] : replicas(slot.job)) {
            if (id.slot != slot || id.name != name) continue;
            cluster().machine(host).containers.at(id).unready = unready;
        }
    }

    // S9 checks that no container is restarted meanwhile.
    void fail_readiness() {
        const Replicas before = replicas("web");
        for (const bool unready : {true, false}) {
            set_unready({"web", 0}, "", unready);
            set_unready({"web", 1}, "proxy", unready);
            cluster().run_for(std::chrono::seconds{15});
            if (count_web(0, job::Health::NotReady) != (unready ? 2U : 0U) ||
                replicas("web") != before) {
                oracles().fail("S118", "the replicas do not follow their readiness probes");
            }
        }
    }

    void lose_a_slot() {
        std::map<std::uint32_t, Host> hosts;
        for (const auto& [host, id] : replicas("db")) {
            hosts[id.slot.index] = host;
        }
        if (hosts[0] == hosts[2]) return;
        set_unready({"db", 0}, "", true);
        cluster().run_for(std::chrono::seconds{10});
        lose(hosts[2]);
        pod_oracle_.host_died(hosts[2]);
        client_ = hosts[0];
        expect("L47", "a lost slot waits for a lower one",
               [&] { return replicas("db").size() == kPodReplicas; });
    }

    void remove_pods() {
        workload().remove(client_, "web");
        expect("L46", "a deleted pod keeps a container or its network",
               [&] { return replicas("web").empty() && !pod_oracle_.has_networks(); });
    }

    PodOracle pod_oracle_{oracles()};
    std::set<std::uint32_t> ready_slots_;  // of the job with ordered start
    bool must_stay_ready_ = false;
    Host client_ = 0;
};

}  // namespace

std::optional<Violation> run_pods(const ScenarioOptions& options) {
    return PodRun{options}.run();
}

}  // namespace shoal::chaos
